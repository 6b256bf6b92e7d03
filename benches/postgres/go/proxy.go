//go:build proxy

// A proxy that holds back each answer of a server for a millisecond: PORT. It prints its own port.
package main

import (
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"slices"
	"syscall"
	"time"
)

type chunk struct {
	due  time.Time
	data []byte
}

func main() {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(listener.Addr().(*net.TCPAddr).Port)
	for {
		client, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		server, err := net.Dial("tcp", "127.0.0.1:"+os.Args[1])
		if err != nil {
			log.Fatal(err)
		}
		chunks := make(chan chunk, 1024)
		go forward(client, server)
		go read(server, chunks)
		go write(client, chunks)
	}
}

func forward(client, server net.Conn) {
	defer server.Close()
	_, _ = io.Copy(server, client) // either side may hang up at any time
}

func read(server net.Conn, chunks chan<- chunk) {
	defer close(chunks)
	buffer := make([]byte, 64<<10)
	for {
		count, err := server.Read(buffer)
		if err != nil {
			return
		}
		chunks <- chunk{time.Now().Add(time.Millisecond), slices.Clone(buffer[:count])}
	}
}

func write(client net.Conn, chunks <-chan chunk) {
	defer client.Close()
	for next := range chunks {
		// Go's own timers can be a millisecond late.
		for time.Until(next.due) > 0 {
			pause := syscall.NsecToTimespec(int64(time.Until(next.due)))
			_ = syscall.Nanosleep(&pause, nil) // after a signal it sleeps again
		}
		_, _ = client.Write(next.data) // forward ends the connection
	}
}
