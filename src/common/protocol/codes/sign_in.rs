//! 202x: authentication and authorization.

use super::{Page, p};

pub(super) const PAGES: &[Page] = &[
    p(
        "WK-2020",
        "Sign-in needed",
        "The request has no session or token, or one that has expired or was revoked.",
        "Sign in, run `watchkeep login`, or set WATCHKEEP_TOKEN.",
    )
    .zh(
        "需要登录",
        "请求没有带会话或令牌，或者它们已过期或被吊销。",
        "请登录，或者运行 `watchkeep login`，或者设置 WATCHKEEP_TOKEN。",
    ),
    p(
        "WK-2021",
        "Wrong username or password",
        "The username or the password is wrong, or the account is disabled.",
        "Try again. On a node, `watchkeep user reset NAME` sets a new password.",
    )
    .zh(
        "用户名或密码错误",
        "用户名或密码错误，或者账号已停用。",
        "请重试。在节点上可以用 `watchkeep user reset NAME` 设置新密码。",
    ),
    p(
        "WK-2022",
        "Not allowed",
        "The account's role does not allow this.",
        "Ask an admin. `GET /api/v1/session` says which role you have.",
    )
    .zh(
        "没有权限",
        "账号的角色不允许此操作。",
        "请联系管理员。`GET /api/v1/session` 会显示你的角色。",
    ),
    p(
        "WK-2023",
        "Request from another site",
        "A change with a session cookie must come from the portal's own pages: header `X-WK-Request: 1`, and an Origin of our own. This keeps other sites from acting in your name.",
        "Programs use `Authorization: Bearer` instead of the cookie and need neither header. Behind a reverse proxy, pass the Host header on unchanged. A proxy that terminates TLS must be listed in `[public] trusted_proxies` and must send X-Forwarded-Proto.",
    )
    .zh(
        "请求来自其他网站",
        "使用会话 Cookie 的修改必须来自门户自己的页面：带有请求头 `X-WK-Request: 1`，并且 Origin 是本站。这样其他网站就不能冒用你的身份。",
        "程序应使用 `Authorization: Bearer`，不用 Cookie，也就不需要这两个请求头。使用反向代理时，请原样转发 Host；如果由代理处理 TLS，请把它列入 `[public] trusted_proxies`，并让它发送 X-Forwarded-Proto。",
    ),
    p(
        "WK-2024",
        "Too many sign-ins",
        "Too many sign-ins failed for this account or from this address within a minute. It is counted over all nodes.",
        "Wait for the time in `Retry-After`. On a node, `watchkeep user reset NAME` sets a new password.",
    )
    .zh(
        "登录次数过多",
        "一分钟内，此账号或此地址登录失败的次数过多。次数按所有节点合计。",
        "等待 `Retry-After` 给出的时间。在节点上可以用 `watchkeep user reset NAME` 设置新密码。",
    ),
    p(
        "WK-2025",
        "Password too weak",
        "Passwords must have 10 to 1024 characters, at least five of them different. They must not consist of the user's name or be among the most common ones.",
        "Choose a longer one; a few words are fine.",
    )
    .zh(
        "密码强度不足",
        "密码长度为 10 到 1024 个字符，其中至少有五个不同的字符。密码不能只由用户名组成，也不能是最常见的密码。",
        "换一个更长的密码，用几个词组成即可。",
    ),
    p(
        "WK-2026",
        "Code required",
        "The account has a second factor: to sign in, enter the code from the authenticator app. Each code works once.",
        "Enter the code, or wait for the next one, and check the clock of the phone. Device lost? An admin can remove the factor: `watchkeep user reset NAME --totp`.",
    )
    .zh(
        "需要验证码",
        "此账号启用了两步登录：登录时需要输入身份验证器应用显示的验证码。每个验证码只能使用一次。",
        "输入验证码；如果无效，请等待下一个，并检查手机的时间。设备丢失时，管理员可以用 `watchkeep user reset NAME --totp` 关闭两步登录。",
    ),
    p(
        "WK-2027",
        "No role",
        "The identity provider confirmed who you are, but none of your groups is mapped to a role here.",
        "Ask the people who run this site. An admin maps groups in `settings.sign_in`; the node's log lists the groups that the provider sent.",
    )
    .zh(
        "没有角色",
        "身份提供方确认了你的身份，但你所在的组在这里都没有对应的角色。",
        "请联系本站点的负责人。管理员在 `settings.sign_in` 中为组分配角色；节点日志列出了身份提供方发来的组。",
    ),
    p(
        "WK-2028",
        "Identity provider not usable",
        "The identity provider did not respond, or its response was rejected.",
        "Try again. The node's log says what was wrong. Accounts of this site can still sign in.",
    )
    .zh(
        "身份提供方不可用",
        "身份提供方没有响应，或者其响应被拒绝。",
        "请重试。节点日志中有具体原因。本站点的账号仍然可以登录。",
    ),
    p(
        "WK-2029",
        "Sign-in not finished",
        "The identity provider's response does not belong to a sign-in that this browser started within the last ten minutes, or the provider refused it.",
        "Sign in again, in one window.",
    )
    .zh(
        "登录未完成",
        "身份提供方的响应不属于此浏览器在最近十分钟内发起的登录，或者身份提供方拒绝了登录。",
        "请在同一个窗口中重新登录。",
    ),
];
