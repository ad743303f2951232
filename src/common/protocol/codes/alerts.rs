//! 5xxx: alerts.

use super::{Page, p};

pub(super) const PAGES: &[Page] = &[
    p(
        "WK-5001",
        "Somebody else is handling the alert",
        "The alert was acknowledged by somebody, or assigned to somebody, before you acknowledged it.",
        "Ask them, or take it over: `watchkeep alert ack --take-over`.",
    )
    .zh(
        "其他人正在处理此告警",
        "在你确认之前，已经有人确认了此告警，或者它已指派给其他人。",
        "请先询问对方，或者接手处理：`watchkeep alert ack --take-over`。",
    ),
    p(
        "WK-5002",
        "The alert is resolved",
        "It is no longer firing, so there is nothing to acknowledge. When it fires again, nobody is handling it yet.",
        "Its page in the portal shows what happened; you can still comment there.",
    )
    .zh(
        "告警已恢复",
        "告警不再触发，因此无需确认。再次触发时，视为还没有人处理。",
        "门户中该告警的页面显示了经过，仍然可以在那里评论。",
    ),
    p(
        "WK-5003",
        "Key already used for another message",
        "A different message was sent with the same Idempotency-Key within a week.",
        "Use a new key for every message: a repeated key means that the same message is sent again.",
    )
    .zh(
        "Idempotency-Key 已用于其他消息",
        "一周之内，已经用同一个 Idempotency-Key 发送过另一条消息。",
        "每条消息使用一个新的 Idempotency-Key：重复使用表示重新发送同一条消息。",
    ),
    p(
        "WK-5004",
        "The person on call cannot be notified",
        "Somebody is on call, but their contact names no channel, or none that works. Whoever is next in the rotation is notified instead.",
        "Add a channel that reaches them to the contact, or let somebody else take the day.",
    )
    .zh(
        "无法通知值班人员",
        "有人正在值班，但此人的联系方式中没有通知渠道，或者没有可用的渠道。因此改为通知值班表中的下一位。",
        "在联系人中添加能通知到此人的渠道，或者请其他人代班。",
    ),
    p(
        "WK-5005",
        "A message template fails",
        "The template of a receiver or of a webhook could not be filled in for an alert. The alert was sent all the same, with the usual text. Its owner was told once.",
        "Correct the line that is named. Write a label that not every alert has as `{{ labels.NAME|default(\"-\") }}`. The fault goes when the template is changed.",
    )
    .zh(
        "消息模板出错",
        "接收人或 webhook 的模板无法用于某个告警。告警仍已发出，使用的是默认文字。已通知其负责人一次。",
        "改正提示中指出的那一行。并非每个告警都有的标签，请写成 `{{ labels.NAME|default(\"-\") }}`。修改模板后，此故障会消失。",
    ),
    p(
        "WK-5020",
        "Alerts reach nobody",
        "No policy, route or team leads from these alerts to a receiver, and there is no default receiver; or none of the recipients has an address. They are shown, but nobody is notified.",
        "Choose recipients under Notifications, Who is notified, or set `alertmanager.default_receiver` in the settings. Give an alert that is meant for no person the label `severity: none`.",
    )
    .zh(
        "告警无人接收",
        "没有任何策略、路由或团队把这些告警交给接收人，也没有默认接收人；或者所有接收人都没有地址。告警会显示出来，但不会通知任何人。",
        "为这些告警添加策略或路由，或者在设置中指定 `alertmanager.default_receiver`。不需要通知任何人的告警，请加上标签 `severity: none`。",
    ),
];
