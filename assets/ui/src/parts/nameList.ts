const SHOWN = 5;

/** The first few names, and how many follow: "web-1, web-2 +8". */
export function nameList(named: readonly { title: string }[], language: string): string {
  const names = named.slice(0, SHOWN).map(({ title }) => title);
  const list = names.join(language.startsWith("zh") ? "、" : ", ");
  return named.length > SHOWN ? `${list} +${named.length - SHOWN}` : list;
}
