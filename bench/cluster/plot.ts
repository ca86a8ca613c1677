// Draws the cost of a cluster by its size, as an SVG image with one panel for each figure.

export interface Panel {
  readonly title: string;
  /** Each line has a value for each size. */
  readonly lines: Readonly<Record<string, readonly number[]>>;
}

const [width, height, left, top, bottom] = [300, 230, 30, 64, 190];
const colours = ['#0969da', '#bc4c00'];

function panelOf(sizes: readonly number[], { title, lines }: Panel): string {
  const most = Math.max(...Object.values(lines).flat());
  const x = (size = 0) => Math.round(left + (size / Math.max(...sizes)) * (width - 2 * left));
  const y = (value: number) => Math.round(bottom - (value / most) * (bottom - top));
  const drawn = Object.entries(lines).map(([name, values], line) => {
    const points = values.map((value, at) => [x(sizes[at]), y(value), value] as const);
    // The second line is the upper one.
    const dots = points.map(
      ([cx, cy, value]) =>
        `<circle cx="${cx}" cy="${cy}" r="3"/><text x="${cx}" y="${cy + (line === 0 ? 15 : -7)}">${value.toFixed(most < 20 ? 1 : 0)}</text>`,
    );
    const path = `<polyline points="${points.map(([cx, cy]) => `${cx},${cy}`).join(' ')}" fill="none" stroke="${colours[line]}" stroke-width="2"/>`;
    return `<g fill="${colours[line]}">${path}${dots.join('')}<text x="${85 + 130 * line}" y="38">${name}</text></g>`;
  });
  const ticks = sizes.map(size => `<text x="${x(size)}" y="${bottom + 18}">${size}</text>`);
  return `<text x="${width / 2}" y="20" font-weight="bold">${title}</text><path d="M${left} ${top}V${bottom}H${width - left}" fill="none" stroke="#888"/>
${ticks.join('')}<text x="${width / 2}" y="${height - 6}">machines</text>\n${drawn.join('\n')}`;
}

export function plotOf(sizes: readonly number[], panels: readonly Panel[]): string {
  const groups = panels.map(
    (each, at) => `<g transform="translate(${at * width})">${panelOf(sizes, each)}</g>`,
  );
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${panels.length * width}" height="${height}" font-family="sans-serif" font-size="12" text-anchor="middle">
<rect width="100%" height="100%" fill="#fff"/>\n${groups.join('\n')}\n</svg>\n`;
}
