// The page loads uPlot as a classic script, which may fail. Its types have the global name uPlot.
import type Plot from "uplot";

declare global {
  interface Window {
    uPlot?: typeof Plot;
  }
}
