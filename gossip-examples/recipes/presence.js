const online = new Map();
function listen() {
    const source = new EventSource("/online/user-3");
    source.onmessage = event => {
        const diff = JSON.parse(event.data);
        if (diff.reset) online.clear();
        diff.removed.forEach(user => online.delete(user));
        Object.entries(diff.put).forEach(([user, status]) => online.set(user, status));
    };
    source.onerror = () => { // A browser gives up after an error status, such as a proxy's 502.
        source.close();
        setTimeout(listen, 1000 + 2000 * Math.random());
    };
}
listen();
