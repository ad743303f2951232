//! 200x and 201x: invalid requests.

use super::{Page, p};

pub(super) const PAGES: &[Page] = &[
    p(
        "WK-2001",
        "Malformed request",
        "The body or a header of the request cannot be read; the message says where.",
        "Correct the request. The OpenAPI document is at /api/v1/openapi.json.",
    )
    .zh(
        "请求格式错误",
        "无法读取请求的正文或某个请求头，提示中写明了位置。",
        "改正请求。OpenAPI 文档位于 /api/v1/openapi.json。",
    ),
    p(
        "WK-2002",
        "Query parameter is not valid",
        "A parameter in the query string is unknown or has a value it cannot have.",
        "The message names the parameter and its allowed values.",
    )
    .zh(
        "查询参数无效",
        "查询字符串中有未知的参数，或者参数的值不在允许范围内。",
        "提示中写明了是哪个参数，以及允许的值。",
    ),
    p(
        "WK-2003",
        "Unsupported media type",
        "This path does not accept a body of this type.",
        "Send `Content-Type: application/json` (or `application/yaml` for documents).",
    )
    .zh(
        "不支持的内容类型",
        "此路径不接受这种类型的正文。",
        "请发送 `Content-Type: application/json`（文档也可以用 `application/yaml`）。",
    ),
    p(
        "WK-2004",
        "Body too large",
        "The body is larger than this path accepts.",
        "Split the batch.",
    )
    .zh(
        "正文过大",
        "正文超出了此路径的上限。",
        "分成几批提交。",
    ),
    p(
        "WK-2005",
        "No such path",
        "There is nothing at this path.",
        "The OpenAPI document at /api/v1/openapi.json lists all paths.",
    )
    .zh(
        "路径不存在",
        "此路径下没有内容。",
        "/api/v1/openapi.json 中的 OpenAPI 文档列出了所有路径。",
    ),
    p(
        "WK-2006",
        "No such object",
        "There is no object, node, component or revision of this name.",
        "Check the name. `watchkeep get KIND`, `watchkeep members` and `watchkeep alert list` show what exists.",
    )
    .zh(
        "对象不存在",
        "没有使用这个名称的对象、节点、组件或版本。",
        "请检查名称。`watchkeep get KIND`、`watchkeep members` 和 `watchkeep alert list` 会列出现有的内容。",
    ),
    p(
        "WK-2007",
        "Method not allowed",
        "The path exists, but not with this method.",
        "The `Allow` header lists the methods.",
    )
    .zh(
        "不支持的方法",
        "路径存在，但不支持这种方法。",
        "响应头 `Allow` 列出了支持的方法。",
    ),
    p(
        "WK-2008",
        "Already exists",
        "`If-None-Match: *` asks for a new object, and there is one of that name.",
        "Choose another name, or change the object that exists.",
    )
    .zh(
        "已经存在",
        "`If-None-Match: *` 表示要新建对象，但同名的对象已经存在。",
        "请换一个名称，或者修改已有的对象。",
    ),
    p(
        "WK-2009",
        "Changed in the meantime",
        "Somebody else changed the object after you had read it. Nothing was written. Programs read it again and send its new revision as `If-Match`, with a new `Idempotency-Key` if they use one.",
        "Compare your change with what is saved now, then save it again.",
    )
    .zh(
        "内容已被他人修改",
        "在你读取之后，其他人修改了该对象。没有写入任何内容。程序应重新读取，并用 `If-Match` 发送新的版本号；如果使用 `Idempotency-Key`，也要换一个新的。",
        "把你的修改与现在保存的内容比较，然后重新保存。",
    ),
    p(
        "WK-2010",
        "Declared content is not valid",
        "The request is well formed, but what it declares is not valid. Nothing was written.",
        "The errors say which field of which object, and why.",
    )
    .zh(
        "声明的内容无效",
        "请求格式正确，但声明的内容无效。没有写入任何内容。",
        "错误中写明了是哪个对象的哪个字段，以及原因。",
    ),
    p(
        "WK-2011",
        "Cannot be changed this way",
        "Objects of this kind contain a secret and are created by a separate request.",
        "Tokens: POST /api/v1/tokens or `watchkeep token new`. Passwords: `watchkeep user reset`.",
    )
    .zh(
        "不能用这种方式修改",
        "这类对象包含密钥，要用单独的请求创建。",
        "令牌：POST /api/v1/tokens 或 `watchkeep token new`。密码：`watchkeep user reset`。",
    ),
    p(
        "WK-2012",
        "Only after the upgrade is finished",
        "A node with an older binary could not read this. It cannot be written while there is such a node, or while nodes can still return to that binary.",
        "Bring every node to this version, then finish the upgrade on the Cluster page or with `watchkeep members level confirm`.",
    )
    .zh(
        "升级完成后才能使用",
        "使用旧版程序的节点无法读取这项内容。只要还有这样的节点，或者节点还可以退回旧版本，就不能写入。",
        "把所有节点升级到这个版本，然后在“集群”页面或用 `watchkeep members level confirm` 完成升级。",
    ),
    p(
        "WK-2013",
        "Body not sent in time",
        "The body of the request did not arrive in time: without a sign-in, all of it has to arrive within 10 seconds; with one, there may be 30 seconds between two parts. Nothing was done, and the connection is closed.",
        "Check the network, then send the whole request again.",
    )
    .zh(
        "正文未及时送达",
        "请求的正文没有按时送达：未登录时，全部内容必须在 10 秒内送达；登录后，两段数据之间最多间隔 30 秒。没有执行任何操作，连接已关闭。",
        "检查网络，然后重新发送整个请求。",
    ),
    p(
        "WK-2014",
        "Rate limit reached",
        "A job has reported more often than a node accepts. Nothing was stored.",
        "Wait for the time in `Retry-After`. Report once for each run, not for each step of it.",
    )
    .zh(
        "已达到速率限制",
        "任务报告的频率超过了节点允许的上限。没有保存任何内容。",
        "等待 `Retry-After` 给出的时间。每次运行只报告一次，不要每一步都报告。",
    ),
    p(
        "WK-2015",
        "No newer version",
        "No imported bundle has a newer version of this pack. Nothing was changed.",
        "If there is one, import it with `watchkeep bundle import`. `watchkeep pack list` shows the versions.",
    )
    .zh(
        "没有更新的版本",
        "已导入的程序包中没有这个监控包的更新版本。没有做任何更改。",
        "如果有更新的版本，请用 `watchkeep bundle import` 导入。`watchkeep pack list` 会显示各个版本。",
    ),
];
