function listen() {
    const socket = new WebSocket("ws://localhost:8081/chat/lobby/user-2");
    socket.onmessage = frame => console.log(frame.data);
    socket.onclose = () => setTimeout(listen, 1000 + 2000 * Math.random());
}
listen();
const first = new WebSocket("ws://localhost:8080/chat/lobby/user-1");
first.onopen = () => first.send("hello");
