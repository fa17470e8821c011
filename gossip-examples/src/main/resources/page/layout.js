// Computes the positions of the nodes' boxes. Each side of a partition has its own column, or else its own rows.

const BOX = { width: 136, height: 58 };
const SMALLEST = 0.75;
const STEP = 0.05;
const GAP = 8;
const BESIDE_CUT = 14;
const JAG = { height: 28, width: 9 };

/**
 * Finds the layout with the largest boxes that fit.
 *
 * @param sides names of the boxes of each side
 * @returns their scale, the middle of each box by its name, and the lines between the sides; undefined if they do not
 *     fit
 */
export function arrange(sides, width, height) {
  for (let scale = 1; scale >= SMALLEST; scale -= STEP) {
    const found = attempt(sides, width, height, scale);
    if (found) {
      return found;
    }
  }
  return undefined;
}

function attempt(sides, width, height, scale) {
  const box = { width: BOX.width * scale, height: BOX.height * scale };
  const least = box.width + 2 * (sides.length > 1 ? JAG.width + BESIDE_CUT : GAP);
  const rest = width - sides.length * least;
  const further = sides.reduce((sum, side) => sum + side.length - 1, 0);
  if (rest < 0) {
    return undefined;
  }
  const places = new Map();
  const borders = [];
  let left = 0;
  for (const side of sides) {
    const columnWidth = least + (further === 0 ? rest / sides.length : rest * (side.length - 1) / further);
    const column = { middle: left + columnWidth / 2, width: columnWidth - least + box.width, height: height - 2 * GAP };
    const found = [ellipse, stack].map(form => form(side, column, box)).find(form => areApart(form, box));
    if (!found) {
      return undefined;
    }
    found.forEach((place, index) => places.set(side[index], { x: place.x, y: place.y + height / 2 }));
    left += columnWidth;
    borders.push(left);
  }
  return { scale, places, height, borders: borders.slice(0, -1).map(x => jagged(x, height)) };
}

/** Places the sides one below the other. The result is as that of `arrange`, and is as high as it has to be. */
export function arrangeInRows(sides, width, height) {
  const box = { width: BOX.width * SMALLEST + GAP, height: BOX.height * SMALLEST + GAP };
  const perRow = Math.max(1, Math.floor(width / box.width));
  const rows = sides.reduce((sum, side) => sum + Math.ceil(side.length / perRow), 0);
  const cuts = 2 * JAG.width * (sides.length - 1);
  const rowHeight = Math.max(box.height, (height - cuts) / rows);
  const places = new Map();
  const borders = [];
  let top = 0;
  for (const side of sides) {
    for (let from = 0; from < side.length; from += perRow) {
      const row = side.slice(from, from + perRow);
      row.forEach((name, index) => places.set(name, { x: width * (index + 0.5) / row.length, y: top + rowHeight / 2 }));
      top += rowHeight;
    }
    borders.push(jagged(top + JAG.width, width).map(([across, along]) => [along, across]));
    top += 2 * JAG.width;
  }
  return { scale: SMALLEST, places, height: rows * rowHeight + cuts, borders: borders.slice(0, -1) };
}

/** Places the boxes evenly on an ellipse, starting on the left, or at the top in a narrow column. */
function ellipse(names, column, box) {
  const start = column.width > column.height ? Math.PI : -Math.PI / 2;
  const across = names.length === 1 ? 0 : (column.width - box.width) / 2;
  const down = names.length === 1 ? 0 : (column.height - box.height) / 2;
  return names.map((name, index) => {
    const angle = start + 2 * Math.PI * index / names.length;
    return { x: column.middle + across * Math.cos(angle), y: down * Math.sin(angle) };
  });
}

/** Places the boxes one below the other. */
function stack(names, column, box) {
  const apart = names.length === 1 ? 0 : (column.height - box.height) / (names.length - 1);
  return names.map((name, index) => ({ x: column.middle, y: apart * (index - (names.length - 1) / 2) }));
}

function areApart(places, box) {
  return places.every((one, index) => places.slice(index + 1).every(other =>
    Math.abs(one.x - other.x) >= box.width + GAP || Math.abs(one.y - other.y) >= box.height + GAP));
}

/** The points of a jagged line from top to bottom. */
function jagged(x, height) {
  const count = Math.ceil(height / JAG.height);
  return Array.from({ length: count + 1 }, (none, index) =>
    [x + (index % 2 === 0 ? -1 : 1) * JAG.width, index * height / count]);
}
