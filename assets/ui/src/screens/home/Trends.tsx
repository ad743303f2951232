/** The lower half of the overview, loaded after the upper: the busiest machines, and what is filling. */
import { Machines } from "./Machines";
import { Storage } from "./Storage";

export default function Trends() {
  return (
    <>
      <Machines />
      <Storage />
    </>
  );
}
