// biome-ignore-all lint/suspicious/noTemplateCurlyInString: dashboards write their variables like this
import { describe, expect, it } from "vitest";
import { type Picked, settle } from "./choices";
import { filtersOf, withMatchers } from "./filters";
import { type Chosens, inExpr, inText, mentioned, single } from "./interpolate";
import { askOf, choicesOf, variablesOf } from "./variables";

const many = (...values: string[]) => ({ values, texts: values, many: true });
const texts = (options: readonly { text: string }[]) => options.map(({ text }) => text);

describe("a variable in an expression", () => {
  const chosens: Chosens = {
    host: many("a.example:9100"),
    hosts: many("a.b", "c|d"),
    all: { values: [".*"], texts: ["All"], many: true, pattern: ".*" },
    path: single("C:\\data"),
    by: many("job", "instance"),
    length: single("5m"),
  };

  it("is escaped as much as its place asks for", () => {
    for (const [expr, expected] of [
      ['up{i=~"$host"}', 'up{i=~"a\\\\.example:9100"}'],
      ['up{i="$host"}', 'up{i="a.example:9100"}'],
      ['up{i=~"${hosts}"}', 'up{i=~"(a\\\\.b|c\\\\|d)"}'],
      ["up{i=~`[[hosts]]`}", "up{i=~`(a\\.b|c\\|d)`}"],
      ['up{i=~"$all",p="$path"}', 'up{i=~".*",p="C:\\\\data"}'],
      ["sum by ($by) (rate(x[$length]))", "sum by (job, instance) (rate(x[5m]))"],
      ['up{i=~"${hosts:regex}"}', 'up{i=~"(a\\.b|c\\|d)"}'],
      ["${hosts:csv} ${hosts:pipe} ${hosts:json}", 'a.b,c|d a.b|c|d ["a.b","c|d"]'],
    ] as const)
      expect(inExpr(expr, chosens)).toBe(expected);
  });

  it("leaves alone what is none", () => {
    const expr = 'label_replace(up, "a", "$1", "b", "(.*)") $none ${none:csv}';
    expect(inExpr(expr, chosens)).toBe(expr);
    expect(mentioned('up{a="$x",b="${y:csv}",c="[[z]]"}')).toEqual(["x", "y", "z"]);
    expect(inText("$hosts: ${all}", chosens)).toBe("a.b + c|d: All");
  });
});

describe("choices", () => {
  it("are asked for in the words of Grafana's functions", () => {
    expect(askOf('label_values(up{a="b,c"}, job)')).toEqual({
      ask: "values",
      label: "job",
      match: 'up{a="b,c"}',
    });
    expect(askOf("label_values(job)")).toEqual({ ask: "values", label: "job", match: undefined });
    for (const any of ["label_values({ }, job)", "label_values(, job)"])
      expect(askOf(any)).toEqual({ ask: "values", label: "job", match: undefined });
    expect(askOf("label_names()")).toEqual({ ask: "names", match: undefined });
    expect(askOf("metrics(node_.*)")).toEqual({ ask: "metrics", pattern: "node_.*" });
    expect(askOf("query_result(topk(1, up))")).toEqual({ ask: "result", expr: "topk(1, up)" });
    for (const plain of ["up", 'label_values(up{job="x"})'])
      expect(askOf(plain)).toEqual({ ask: "series", match: plain });
  });

  it("are cut out by a pattern and sorted", () => {
    const found = ["sda10", "sda2", "loop0", "sda2"];
    expect(texts(choicesOf({ regex: "/^sd(.*)/", sort: 7 }, found))).toEqual(["a2", "a10"]);
    expect(texts(choicesOf({ regex: "", sort: 2 }, found))).toEqual(["sda2", "sda10", "loop0"]);
    // Without slashes it is all of the name.
    expect(texts(choicesOf({ regex: "sd.2", sort: 0 }, found))).toEqual(["sda2"]);
    const named = { regex: "/(?<text>[a-z]+)(?<value>\\d+)/", sort: 0 };
    expect(choicesOf(named, ["a1"])).toEqual([{ text: "a", value: "1" }]);
  });
});

describe("what is chosen", () => {
  const variables = variablesOf({
    templating: {
      list: [
        { type: "query", name: "instance", query: 'label_values(up{job=~"$job"}, instance)', multi: true },
        { type: "query", name: "job", query: { query: "label_values(up, job)" }, includeAll: true },
        { type: "custom", name: "quantile", query: "0.5, slow : 0.99", current: { value: "0.99" } },
        {
          type: "interval",
          name: "each",
          query: "1m,5m",
          auto: true,
          current: { value: "$__auto_interval_each" },
        },
        { type: "query", name: "any", query: "label_values(x)", includeAll: true, allValue: ".+" },
        { type: "adhoc", name: "only", filters: [{ key: "zone", operator: "=", value: "a" }] },
        { type: "textbox", name: "word", query: "x" },
        { type: "constant", name: "fixed", query: "north" },
        { type: "datasource", name: "source", query: "prometheus", current: { value: "theirs" } },
        { type: "unheard of", name: "odd" },
      ],
    },
  });
  const clock = { __interval: single("30s") };
  const choices: Record<string, string[]> = {};
  const resolve = (picked: Picked = {}) =>
    settle(variables, picked, (question) => choices[question], clock, { all: "All" });

  it("needs no answer where the value is known, and asks one after the other elsewhere", () => {
    const first = resolve();
    expect([...first.waiting]).toEqual(["instance", "job"]);
    expect(first.questions.map(({ question }) => question)).toEqual([
      "label_values(up, job)",
      "label_values(x)",
    ]);
    expect(first.chosens.any).toMatchObject({ values: [".+"], texts: ["All"] });
    expect(first.chosens.quantile).toMatchObject({ values: ["0.99"], texts: ["slow"] });
    expect(first.chosens.each?.values).toEqual(["30s"]);
    choices["label_values(up, job)"] = ["node", "web"];
    const second = resolve();
    expect([...second.waiting]).toEqual(["instance"]);
    expect(second.questions[2]?.question).toBe('label_values(up{job=~"(node|web)"}, instance)');
    choices['label_values(up{job=~"(node|web)"}, instance)'] = ["a:1", "b:1"];
    const { chosens, waiting, options } = resolve();
    expect(waiting.size).toBe(0);
    expect(chosens.instance?.values).toEqual(["a:1"]);
    expect(texts(options.instance ?? [])).toEqual(["a:1", "b:1"]);
  });

  it("is known at once of what asks nothing", () => {
    const { chosens } = resolve();
    const names = ["quantile", "each", "word", "fixed", "source", "only"];
    expect(names.map((name) => chosens[name]?.values)).toEqual([
      ["0.99"],
      ["30s"],
      ["x"],
      ["north"],
      ["prometheus"],
      ["zone|=|a"],
    ]);
    expect(variables.filter(({ hidden }) => hidden).map(({ name }) => name)).toEqual(["fixed", "source"]);
  });

  it("may be a part of the pattern for another one, which waits for it", () => {
    const all = variablesOf({
      templating: {
        list: [
          { type: "query", name: "host", query: "label_values(up, host)", regex: "/^$zone-(.*)$/" },
          { type: "query", name: "zone", query: "label_values(up, zone)" },
        ],
      },
    });
    const found = { "label_values(up, zone)": ["e.u"], "label_values(up, host)": ["eau-1", "e.u-2"] };
    const settled = (known: Partial<typeof found>) =>
      settle(all, {}, (question) => known[question as keyof typeof found], {}, { all: "All" });
    expect([...settled({}).waiting]).toEqual(["host", "zone"]);
    expect(settled(found).chosens.host?.values).toEqual(["2"]);
  });

  it("may be a part of what stands for all of another one", () => {
    const list = [
      { type: "query", name: "pod", query: "label_values(p)", includeAll: true, allValue: "$cluster-\\d+" },
      { type: "query", name: "cluster", query: "label_values(up, cluster)" },
    ];
    const { chosens } = settle(variablesOf({ templating: { list } }), {}, () => ["db"], {}, { all: "All" });
    expect(inExpr('up{pod=~"$pod"}', chosens)).toBe('up{pod=~"db-\\d+"}');
  });

  it("is what the address says, also where it is gone", () => {
    const { chosens } = resolve({ job: ["old"], instance: ["x", "y"], word: ["z"] });
    expect([chosens.job?.values, chosens.instance?.values, chosens.word?.values]).toEqual([
      ["old"],
      ["x", "y"],
      ["z"],
    ]);
  });

  it("of another site gives way to what is here, and a circle does not wait for ever", () => {
    const saved = {
      type: "query",
      name: "job",
      query: "label_values(up, job)",
      current: { value: "theirs" },
    };
    const circle = [
      { type: "query", name: "a", query: "label_values($b)" },
      { type: "query", name: "b", query: "label_values($a)" },
    ];
    const all = variablesOf({ templating: { list: [saved, ...circle] } });
    const { chosens, waiting } = settle(all, {}, () => ["node"], {}, { all: "All" });
    expect(chosens.job?.values).toEqual(["node"]);
    expect(waiting.size).toBe(0);
  });

  it("as a filter stands in every selector", () => {
    const matchers = filtersOf(variables, resolve().chosens);
    expect(matchers).toEqual(['zone="a"']);
    const expr =
      'sum by (job) (rate(x{a="b"}[5m])) / on (job) group_left () count(y offset 5m) > bool 2 or {a="}"}';
    expect(withMatchers(expr, matchers)).toBe(
      'sum by (job) (rate(x{zone="a",a="b"}[5m])) / on (job) group_left () count(y{zone="a"} offset 5m) > bool 2 or {zone="a",a="}"}',
    );
    expect(withMatchers("sum(up{}) by (job)", matchers)).toBe('sum(up{zone="a"}) by (job)');
  });
});
