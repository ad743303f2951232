//! 1xxx: declared objects.

use super::{Page, p};

pub(super) const PAGES: &[Page] = &[
    p(
        "WK-1001",
        "Malformed document",
        "The text is not valid YAML or JSON, or not an object with kind, name and spec.",
        "Correct the place that the message names. `watchkeep export` shows documents of the right form.",
    )
    .zh(
        "文档格式错误",
        "文本不是有效的 YAML 或 JSON，或者不是包含 kind、name 和 spec 的对象。",
        "改正提示中指出的位置。`watchkeep export` 会打印格式正确的文档。",
    ),
    p(
        "WK-1002",
        "Unknown kind",
        "There is no such kind of resource.",
        "The message lists the kinds that exist. Kinds are written in lower case with hyphens: `rule-group`.",
    )
    .zh(
        "未知的类型",
        "没有这种类型的对象。",
        "提示中列出了现有的类型。类型用小写字母和连字符书写，例如 `rule-group`。",
    ),
    p(
        "WK-1003",
        "Unknown field",
        "The spec has a field that its kind does not know. Unknown fields are refused, so that a typo does not silently do nothing.",
        "Compare with the schema at /api/v1/schemas/KIND.",
    )
    .zh(
        "未知的字段",
        "spec 中有该类型不支持的字段。未知字段会被拒绝，以免写错了却没有人发现。",
        "请对照 /api/v1/schemas/KIND 中的结构。",
    ),
    p(
        "WK-1004",
        "Invalid name",
        "Names have 1 to 253 characters: a-z, 0-9, '.', '_' and '-'; the first and last must be a letter or digit.",
        "Put free text into `spec.title` and choose a short name.",
    )
    .zh(
        "名称无效",
        "名称长度为 1 到 253 个字符，只能包含 a-z、0-9、“.”、“_”和“-”，首尾必须是字母或数字。",
        "换一个简短的名称，说明文字写在 `spec.title` 中。",
    ),
    p(
        "WK-1005",
        "Wrong type",
        "A field has a value of the wrong type, or one that is not allowed there.",
        "Compare with the schema at /api/v1/schemas/KIND.",
    )
    .zh(
        "值的类型错误",
        "某个字段的值类型不对，或者不能用在这里。",
        "请对照 /api/v1/schemas/KIND 中的结构。",
    ),
    p(
        "WK-1010",
        "Reference to a missing object",
        "The object names another one that does not exist, or that your projects do not use.",
        "Create the other object first, put both into one batch, or correct the name.",
    )
    .zh(
        "引用的对象不存在",
        "该对象引用的另一个对象不存在，或者不在你的项目使用的范围内。",
        "先创建被引用的对象，或者把两者放在同一批中提交，或者改正名称。",
    ),
    p(
        "WK-1011",
        "Still referenced",
        "The object cannot be deleted while others refer to it.",
        "The errors list the objects that refer to it: change or delete them first, or in the same batch.",
    )
    .zh(
        "仍被引用",
        "还有其他对象引用它，因此不能删除。",
        "错误中列出了引用它的对象：请先修改或删除它们，也可以放在同一批中提交。",
    ),
    p(
        "WK-1012",
        "Belongs to another project",
        "Channels, secrets, receivers and time intervals that belong to a project can be used only by that project. A project's channel can use only the project's own secrets, because it could send them to any server.",
        "Use one of the same project or a shared one; give the project's channel a secret with the same `project`.",
    )
    .zh(
        "属于其他项目",
        "属于某个项目的通知渠道、密钥、接收人和时间段，只有该项目可以使用。项目的通知渠道可以把密钥发送到任何服务器，因此只能使用该项目自己的密钥。",
        "改用同一项目的对象或共用的对象；项目的通知渠道要使用 `project` 相同的密钥。",
    ),
    p(
        "WK-1020",
        "PromQL is not valid",
        "The expression does not parse; the message says where and why.",
        "Correct the expression at the position given.",
    )
    .zh(
        "PromQL 无效",
        "表达式无法解析，提示中写明了位置和原因。",
        "改正表达式中指出的位置。",
    ),
    p(
        "WK-1021",
        "Matcher is not valid",
        "Matchers have the form name=\"value\", with one of the operators =, !=, =~ and !~.",
        "Quote the value, and check the regular expression behind =~ and !~.",
    )
    .zh(
        "匹配条件无效",
        "匹配条件的格式是 name=\"value\"，运算符可以是 =、!=、=~ 和 !~。",
        "给值加上引号，并检查 =~ 和 !~ 后面的正则表达式。",
    ),
    p(
        "WK-1022",
        "Duration is not valid",
        "Durations are written as in Prometheus: 30s, 5m, 1h30m.",
        "Use whole numbers with the units ms, s, m, h, d, w, y.",
    )
    .zh(
        "时长无效",
        "时长的写法与 Prometheus 相同：30s、5m、1h30m。",
        "使用整数，单位为 ms、s、m、h、d、w 或 y。",
    ),
    p(
        "WK-1023",
        "Label is not valid",
        "The label's name is not allowed, or it is a dimension that the project sets.",
        "Label names are [a-zA-Z_][a-zA-Z0-9_]*. Department, project, owner, system, module and environment come from the project.",
    )
    .zh(
        "标签无效",
        "标签名不符合规则，或者该标签由项目设置。",
        "标签名的格式是 [a-zA-Z_][a-zA-Z0-9_]*。部门、项目、负责人、系统、模块和环境取自项目。",
    ),
    p(
        "WK-1024",
        "Template is not valid",
        "The text has a {{ without }}, or a }} without {{.",
        "Balance the braces.",
    )
    .zh(
        "模板无效",
        "文本中的 {{ 没有对应的 }}，或者 }} 没有对应的 {{。",
        "补全成对的括号。",
    ),
    p(
        "WK-1025",
        "Target address is not valid",
        "Targets are written as host:port, without a scheme or path.",
        "Put scheme and path into the scrape job (`scheme`, `metrics_path`).",
    )
    .zh(
        "目标地址无效",
        "采集目标写成 host:port，不带协议和路径。",
        "协议和路径写在采集任务中（`scheme`、`metrics_path`）。",
    ),
    p(
        "WK-1026",
        "Regular expression is not valid",
        "Prometheus and Alertmanager use RE2: no look-around, no back references.",
        "Correct the expression at the position given.",
    )
    .zh(
        "正则表达式无效",
        "Prometheus 和 Alertmanager 使用 RE2，不支持环视和反向引用。",
        "改正表达式中指出的位置。",
    ),
    p(
        "WK-1027",
        "URL is not valid",
        "The URL must begin with http:// or https:// and name a host.",
        "Correct the URL.",
    )
    .zh(
        "URL 无效",
        "URL 必须以 http:// 或 https:// 开头，并包含主机名。",
        "改正 URL。",
    ),
    p(
        "WK-1028",
        "Not for a project's targets",
        "Prometheus scrapes from inside the cluster, and for everybody. Unless you are an operator everywhere, you cannot add targets with loopback, link-local or the cluster's own addresses, nor set labels that decide what is scraped (`__…`) or who seems to respond (`instance`, `job`).",
        "Name the host itself, and put path and parameters into a scrape job. An admin may list an `address:port` in settings.outgoing.allow.",
    )
    .zh(
        "项目不能使用这样的目标",
        "Prometheus 从集群内部采集，并为所有人服务。除非你是所有项目的运维，否则不能添加回环地址、链路本地地址或集群自身地址的目标，也不能设置决定采集内容的标签（`__…`）或表明数据来源的标签（`instance`、`job`）。",
        "直接填写主机本身的地址，路径和参数写在采集任务中。管理员可以把 `address:port` 列入 settings.outgoing.allow。",
    ),
    p(
        "WK-1029",
        "Scraped by another project",
        "A target of a project outside your scope already has this address: its series would also appear in your project.",
        "Correct the address, or ask an operator of all projects to declare the target.",
    )
    .zh(
        "已由其他项目采集",
        "在你的权限范围之外，已有项目的目标使用这个地址：它的序列也会出现在你的项目中。",
        "改正地址，或者请所有项目的运维来声明这个目标。",
    ),
    p(
        "WK-1030",
        "Rejected by the component's own checker",
        "The promtool or amtool of the running version rejects the configuration that this change would produce.",
        "The message contains the checker's words. Nothing was changed; the last good configuration stays in use.",
    )
    .zh(
        "组件自带的检查程序拒绝",
        "按这次修改生成的配置，被当前版本的 promtool 或 amtool 拒绝。",
        "提示中有检查程序的原话。没有任何修改生效，仍在使用上一份正确的配置。",
    ),
    p(
        "WK-1031",
        "A rule test fails",
        "A rule test that names one of the changed rule groups does not pass, in the words of promtool.",
        "Correct the rule, or the test if the rule is right. Series and alerts carry the labels of the group and of its project.",
    )
    .zh(
        "规则测试未通过",
        "修改涉及的规则组有一项规则测试未通过，提示中是 promtool 的原话。",
        "改正规则；如果规则没有错，就改正测试。序列和告警带有规则组及其项目的标签。",
    ),
    p(
        "WK-1032",
        "A rule needs all shards",
        "With more than one shard (`prometheus.shards` in the settings) each shard evaluates the rules only over its own targets. Sums over several targets and checks for absence would be wrong there; only Thanos can evaluate them over all shards.",
        "Import a bundle with Thanos (`watchkeep bundle import FILE`); all nodes must have feature level 5. Or keep the label `instance` (`sum by (instance)`), disable the rule, or use one shard.",
    )
    .zh(
        "规则需要所有分片的数据",
        "有多个分片时（设置中的 `prometheus.shards`），每个分片只用自己的目标计算规则。跨多个目标求和，或者检查数据是否缺失，都会得到错误的结果；只有 Thanos 能在所有分片上计算这类规则。",
        "导入带有 Thanos 的组件包（`watchkeep bundle import FILE`），所有节点须达到功能级别 5。或者保留标签 `instance`（`sum by (instance)`），或者停用规则，或者只用一个分片。",
    ),
    p(
        "WK-1033",
        "More shards need Thanos",
        "Something has to see the targets of all shards. Nodes of an older version have only Thanos Query for that, and no bundle of this cluster contains it.",
        "Upgrade all nodes and take the step that `watchkeep members level` shows, or import a bundle with Thanos (`watchkeep bundle import FILE`). Then set the number of shards again.",
    )
    .zh(
        "增加分片需要 Thanos",
        "必须有程序能看到所有分片的目标。旧版本的节点只能依靠 Thanos Query，而集群的组件包中没有它。",
        "升级所有节点，并完成 `watchkeep members level` 显示的步骤；或者导入带有 Thanos 的组件包（`watchkeep bundle import FILE`）。然后重新设置分片数。",
    ),
    p(
        "WK-1040",
        "Unknown metric",
        "No target that is currently scraped exposes this metric, and no recording rule produces it. This is a warning: it can be saved.",
        "Correct the name, or save it if the metric will exist later.",
    )
    .zh(
        "未知的指标",
        "当前采集的目标都没有这个指标，也没有记录规则生成它。这只是警告，仍然可以保存。",
        "改正名称；如果指标以后才会出现，可以直接保存。",
    ),
    p(
        "WK-1041",
        "Metric used against its type",
        "What the expression does with the metric rarely makes sense for a metric of this type. This is a warning: it can be saved.",
        "Use rate() or increase() on counters, delta() or deriv() on gauges, and keep `le` in front of histogram_quantile().",
    )
    .zh(
        "用法与指标类型不符",
        "对这种类型的指标，表达式中的用法通常没有意义。这只是警告，仍然可以保存。",
        "counter 使用 rate() 或 increase()，gauge 使用 delta() 或 deriv()，histogram_quantile() 之前要保留 `le`。",
    ),
    p(
        "WK-1042",
        "Inhibition across projects",
        "`source_matchers` name a project, so its alerts can also suppress those of other projects. Only without a project there do both alerts have to belong to the same one. This is a warning: it is saved.",
        "Keep it if that is what you want, for example for a network that everybody depends on. Otherwise remove `project` from `source_matchers`, add it to `equal`, or name the same project in `target_matchers`.",
    )
    .zh(
        "跨项目抑制",
        "`source_matchers` 指定了项目，因此该项目的告警也能抑制其他项目的告警。不指定项目时，两个告警必须属于同一个项目。这只是警告，修改会保存。",
        "如果这正是你想要的，例如所有项目都依赖的网络，就保持不变。否则从 `source_matchers` 中去掉 `project`，或者把它加入 `equal`，或者在 `target_matchers` 中写明同一个项目。",
    ),
    p(
        "WK-1043",
        "Rule for everybody without a project",
        "A rule that belongs to no project gives each alert the project of its series. This expression removes the label `project` (`sum(…)`, `by (job)`, `on (job)`), so its alerts belong to no project, and only routes without a project notify anybody. This is a warning: it is saved.",
        "Keep the label: `sum by (project) (…)`. If the rule is about the whole site, keep it, and make sure that a route without a project notifies somebody.",
    )
    .zh(
        "公共规则的告警没有项目",
        "不属于任何项目的规则，按序列的项目来标明每个告警的项目。这个表达式去掉了标签 `project`（`sum(…)`、`by (job)`、`on (job)`），因此告警不属于任何项目，只有未指定项目的路由才会发出通知。这只是警告，修改会保存。",
        "保留该标签：`sum by (project) (…)`。如果规则针对整个站点，就保持不变，并确认有未指定项目的路由会通知到人。",
    ),
    p(
        "WK-1046",
        "Rule selects series outside of its project",
        "A rule group with a project reads only the series of that project. This one selects others, and does not get them. This is a warning: it is saved.",
        "If the rule is about this project alone, nothing needs to be done. For a rule about all projects, remove `project` from the group, or have an operator for all projects set `read_all_projects: true`.",
    )
    .zh(
        "规则选择了项目之外的序列",
        "属于某个项目的规则组只读取该项目的序列。这个规则组还选择了其他序列，但读不到它们。这只是警告，修改会保存。",
        "如果规则只针对本项目，则无需处理。如果规则针对所有项目，请从规则组中去掉 `project`，或者请所有项目的运维人员设置 `read_all_projects: true`。",
    ),
    p(
        "WK-1047",
        "Rule group reads other projects",
        "An earlier version stored this group without confining it to its project. It reads the series of all projects and labels the results as its own, so this project's people see them and the other projects get no alert.",
        "Any change of the group confines it, for example `read_all_projects: false`. To let it read all projects, set `read_all_projects: true`: results then keep the project of their series.",
    )
    .zh(
        "规则组读取了其他项目",
        "旧版本保存这个规则组时没有把它限制在所属项目内。它会读取所有项目的序列，并把结果标记为本项目的，因此本项目的人能看到这些结果，而其他项目收不到告警。",
        "对规则组的任何修改都会把它限制在项目内，例如 `read_all_projects: false`。如果需要读取所有项目，请设置 `read_all_projects: true`，结果将保留其序列所属的项目。",
    ),
    p(
        "WK-1048",
        "A rule fails to evaluate",
        "Prometheus cannot evaluate a rule of this group, so the rule raises no alerts and records nothing. The alert `WatchkeepRulesFailing` notifies the group's project, or the default receiver for a shared group. A group that has been failing since before the upgrade to 0.4.0 raises no alert.",
        "The message has the error of Prometheus. Correct or disable the rule under *Rules*. A usual cause is a join in which several series match one.",
    )
    .zh(
        "规则求值失败",
        "Prometheus 无法对这个规则组中的一条规则求值，因此该规则不会产生告警，也不会记录数据。告警 `WatchkeepRulesFailing` 会通知规则组所属的项目；共享规则组则通知默认接收人。从升级到 0.4.0 之前就一直失败的规则组不会产生告警。",
        "提示中有 Prometheus 的错误信息。请在 *规则* 页面修正或停用该规则。常见原因是关联运算中有多条序列匹配到同一条。",
    ),
    p(
        "WK-1049",
        "A label contains the alert's value",
        "Labels identify an alert. With `$value` or `.Value` in one, each new value ends the alert and begins another. That is notified again, is not acknowledged and never escalates; with `for`, it may never fire. This is a warning: it is saved.",
        "Move the value to an annotation, such as `summary`. A label may still choose among fixed texts with `if`.",
    )
    .zh(
        "标签中含有告警的数值",
        "标签决定告警的身份。标签中含有 `$value` 或 `.Value` 时，数值每变一次，原告警就结束并产生一条新告警：它会再次通知，处于未确认状态，也不会升级；设置了 `for` 时可能永远不会触发。这只是警告，修改会保存。",
        "请把数值移到 `summary` 等注解中。标签仍然可以用 `if` 在几个固定文本中选择。",
    ),
    p(
        "WK-1050",
        "Not supported yet",
        "The imported file has a part that Watchkeep does not support. It is left out; the rest can be imported.",
        "Check whether you need it. `--partial` imports the rest of the file.",
    )
    .zh(
        "暂不支持",
        "导入的文件中有 Watchkeep 不支持的部分。这部分会被略过，其余内容可以导入。",
        "确认是否需要这部分。`--partial` 会导入文件的其余内容。",
    ),
    p(
        "WK-1051",
        "Decided for you",
        "The imported file could be read in more than one way, or says something twice. The message says what was assumed.",
        "Nothing, if this is what you want. Otherwise change the file, or use the option in the message.",
    )
    .zh(
        "已自动选择",
        "导入的文件有多种理解方式，或者内容重复。提示中说明了采用哪一种。",
        "如果符合预期，无需处理。否则修改文件，或者使用提示中的选项。",
    ),
    p(
        "WK-1052",
        "Not the same as before",
        "After the import, a target, rule or route would differ from the imported configuration. The message says how.",
        "Correct the file, or accept the difference with `--partial`.",
    )
    .zh(
        "与之前不同",
        "导入后，某个目标、规则或路由会与原配置不同。消息中说明了差别。",
        "修改文件，或用 `--partial` 接受这一差别。",
    ),
    p(
        "WK-1060",
        "Something does not follow a monitor",
        "A threshold, maintenance, dependency or status page no longer applies to a monitor after this change, or the monitor keeps recipients from its former project. A project's status page and dependencies do not reach into other projects, and a machine's maintenance covers only what has its address or runs on it. Below feature level 8, a new address also gives a new id, which is written only into objects that you may change.",
        "Add the monitor to that object again, or ask an operator to. `watchkeep monitor list --wide` has its id. *Changes* can undo the edit.",
    )
    .zh(
        "有对象未跟随监控项",
        "此次变更后，某个阈值、维护、依赖或状态页不再作用于该监控项，或者监控项仍保留原项目的接收人。项目的状态页和依赖不会作用于其他项目；机器的维护只覆盖使用其地址或运行在其上的监控项。功能级别低于 8 时，更换地址还会产生新的 ID，它只会写入你有权修改的对象。",
        "请把监控项重新加入该对象，或请运维人员处理。`watchkeep monitor list --wide` 会显示它的 ID。也可以在 *变更* 页面撤销这次修改。",
    ),
    p(
        "WK-1061",
        "A monitor has no outage alert",
        "No enabled rule reports these monitors when they are down, so nobody would be notified. Their pack's rules were deleted, disabled or switched off for them, or were left out by an earlier release.",
        "An operator for all projects adds the missing rules with `watchkeep monitor --add-alerts`. If a monitor needs no alert, give it a threshold with `never: true`.",
    )
    .zh(
        "监控项没有故障告警",
        "这些监控项发生故障时，没有任何已启用的规则会告警，因此不会通知任何人。其监控包的规则已被删除、停用或对它们关闭，或者早先的版本没有添加这些规则。",
        "所有项目的运维人员可以用 `watchkeep monitor --add-alerts` 添加缺少的规则。如果某个监控项不需要告警，请为它设置 `never: true` 的阈值。",
    ),
    p(
        "WK-1062",
        "An address has a password",
        "Whoever sees a monitor can read its address, so a write moves the password into a secret. A website from before 0.6.0 waits for you, because its graphs start anew, its open alerts are sent again, and a redirect then counts as up.",
        "Apply the object again, as the message says, and change the password. `watchkeep manual monitor` lists the passwords that cannot be moved.",
    )
    .zh(
        "地址中含有密码",
        "能看到监控项的人都能读到它的地址，因此写入时密码会被移入密钥。0.6.0 之前保存的网站需要由你来操作，因为移动后图表会重新开始，未结束的告警会再次发送，重定向也会被视为正常。",
        "按消息所示再次应用该对象，并更换密码。`watchkeep manual monitor` 列出了无法移动的密码。",
    ),
];
