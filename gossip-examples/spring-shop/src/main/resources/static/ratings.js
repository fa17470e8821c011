const table = document.getElementById("ratings");
const rows = new Map();

function apply(diff) {
  if (diff.reset) {
    rows.clear();
    table.replaceChildren();
  }
  for (const article of diff.removed) {
    rows.get(article).remove();
    rows.delete(article);
  }
  for (const [article, stars] of Object.entries(diff.put)) {
    if (!rows.has(article)) {
      const row = table.appendChild(document.createElement("tr"));
      row.insertCell().textContent = article;
      row.insertCell();
      rows.set(article, row);
    }
    rows.get(article).cells[1].textContent = stars;
  }
}

// A browser reconnects by itself, but not after an error status, such as the 502 of a load balancer.
function connect() {
  const diffs = new EventSource("ratings");
  diffs.addEventListener("message", (event) => apply(JSON.parse(event.data)));
  diffs.addEventListener("error", () => {
    diffs.close();
    setTimeout(connect, 1000);
  });
}

const rate = (entries) => fetch("ratings", {
  method: "PUT",
  headers: { "Content-Type": "application/json" },
  body: JSON.stringify(Object.fromEntries(entries)),
});

document.getElementById("rate").addEventListener("submit", (event) => {
  event.preventDefault();
  const { article, stars } = Object.fromEntries(new FormData(event.target));
  if (event.submitter.value === "remove") {
    fetch(`ratings?${new URLSearchParams({ article })}`, { method: "DELETE" });
  } else {
    rate([[article, Number(stars)]]);
  }
});
document.getElementById("fill").addEventListener("click", () =>
  rate(Array.from({ length: 5000 }, (unused, i) => [`article-${i}`, 1 + Math.floor(5 * Math.random())])));
connect();
