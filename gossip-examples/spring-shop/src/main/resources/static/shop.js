const find = (id) => document.getElementById(id);

function show(view) {
  find("instance").textContent = view.instance;
  document.body.classList.toggle("dark", view.flags.dark === true);
  find("sale").hidden = view.flags.sale !== true;
  for (const box of document.querySelectorAll("[data-flag]")) {
    box.checked = view.flags[box.dataset.flag] === true;
  }
  find("visitors").replaceChildren(...Object.entries(view.visitors).map(([instance, count]) => {
    const row = document.createElement("tr");
    for (const text of [instance, count]) {
      row.appendChild(document.createElement("td")).textContent = text;
    }
    return row;
  }));
}

async function readPrice() {
  const begun = performance.now();
  const price = await (await fetch("prices/tea")).text();
  find("price").textContent = price;
  find("took").textContent = `after ${Math.round(performance.now() - begun)} ms`;
}

const put = (path, body) => fetch(path, { method: "PUT", body });

for (const box of document.querySelectorAll("[data-flag]")) {
  box.addEventListener("change", () => put(`flags/${box.dataset.flag}`, String(box.checked)));
}
find("read").addEventListener("click", readPrice);
find("change").addEventListener("submit", async (event) => {
  event.preventDefault();
  await put("prices/tea", new FormData(event.target).get("price"));
  await readPrice();
});

// A browser reconnects by itself, but not after an error status, such as the 502 of a load balancer.
function listen() {
  const events = new EventSource("shop");
  events.addEventListener("message", (event) => show(JSON.parse(event.data)));
  events.addEventListener("error", () => {
    find("instance").textContent = "nobody at the moment";
    events.close();
    setTimeout(listen, 1000);
  });
}
listen();
readPrice();
