/**
 * Converts native histograms to the classic form that the charts draw: one cumulative series per bucket, labelled `le`.
 */

/** The boundary rule, the lower and upper bound, and the count of observations between them. */
export type Bucket = readonly [rule: number, above: string, upTo: string, count: string];
/** At one instant. */
export type Histogram = readonly [at: number, { readonly buckets?: readonly Bucket[] }];

export interface BucketSeries {
  le: string;
  values: [number, string][];
}

/** The set of buckets can change over time. A bucket that is missing at an instant counts as empty. */
export function bucketSeries(histograms: readonly Histogram[]): BucketSeries[] {
  const bounds = new Set(histograms.flatMap(([, { buckets = [] }]) => buckets.map(([, , upTo]) => upTo)));
  const order = [...bounds].sort((a, b) => boundOf(a) - boundOf(b));
  const series = order.map((le): BucketSeries => ({ le, values: [] }));
  for (const [at, { buckets = [] }] of histograms) {
    // Prometheus returns the buckets in ascending order.
    let next = 0;
    let sum = 0;
    for (const { le, values } of series) {
      for (let bucket = buckets[next]; bucket && boundOf(bucket[2]) <= boundOf(le); bucket = buckets[next]) {
        sum += Number(bucket[3]);
        next += 1;
      }
      values.push([at, String(sum)]);
    }
  }
  return series;
}

const boundOf = (le: string) => (le === "+Inf" ? Number.POSITIVE_INFINITY : Number(le));
