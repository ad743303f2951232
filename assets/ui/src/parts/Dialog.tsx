/**
 * A modal dialog. Without `close` it cannot be dismissed.
 * It is anchored at the top: a centred one moves when its content grows, and a click on Save then misses.
 */
import { Modal } from "@mantine/core";
import type { ReactNode } from "react";
import { useTranslation } from "react-i18next";
import style from "./Panel.module.css";
import { useLayer } from "./useLayer";

interface DialogProps {
  opened: boolean;
  title: string;
  close?: () => void;
  /** Width in pixels. */
  size?: number;
  children: ReactNode;
}

export function Dialog({ opened, title, close, size, children }: DialogProps) {
  const { t } = useTranslation();
  useLayer(opened, close);
  return (
    <Modal.Root opened={opened} onClose={close ?? (() => {})} closeOnEscape={false} size={size ?? 440}>
      <Modal.Overlay backgroundOpacity={0.45} />
      <Modal.Content>
        <div className={style.head}>
          <Modal.Title fz="lg" fw={650}>
            {title}
          </Modal.Title>
          {close ? <Modal.CloseButton aria-label={t("action.close")} /> : null}
        </div>
        <Modal.Body>{children}</Modal.Body>
      </Modal.Content>
    </Modal.Root>
  );
}
