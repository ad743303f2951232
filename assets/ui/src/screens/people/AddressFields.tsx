/** A person's name and addresses. */
import { useTranslation } from "react-i18next";
import { Row } from "../../parts/form/Row";
import { TextField } from "../../parts/form/TextField";
import type { FieldProps } from "../../parts/form/useFields";

type Addresses = Record<"title" | "mail" | "phone" | "wechat", string>;

interface AddressFieldsProps {
  fields: {
    draft: Addresses;
    set: (change: Partial<Addresses>) => void;
    field: (name: keyof Addresses, help?: string) => FieldProps;
  };
}

export function AddressFields({ fields }: AddressFieldsProps) {
  const { t } = useTranslation();
  return (
    <>
      <TextField<Addresses> fields={fields} name="title" label={t("form.name")} data-autofocus />
      <TextField<Addresses> fields={fields} name="mail" type="email" label={t("people.contact.mail")} />
      <Row>
        <TextField<Addresses>
          fields={fields}
          name="phone"
          type="tel"
          label={t("people.contact.phone")}
          help={t("people.contact.phone_help")}
        />
        <TextField<Addresses>
          fields={fields}
          name="wechat"
          label={t("people.contact.wechat")}
          help={t("people.contact.wechat_help")}
        />
      </Row>
    </>
  );
}
