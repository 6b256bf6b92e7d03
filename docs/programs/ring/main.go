package main

import (
	"context"
	"fmt"
	"log"

	ponos "github.com/ponos-dev/ponos-go"
)

const url = "ring://127.0.0.1:0/shop" // a free port, and the name of the ring

func main() {
	ctx := context.Background()
	first, err := ponos.JoinRing(ctx, url)
	check(err)
	second, err := ponos.JoinRingWith(ctx, url, ponos.JoinOptions{Peers: []string{first.Address()}})
	check(err)
	defer second.Quit(ctx)

	users, err := ponos.StoreOf(ctx, first, "users", ponos.Text())
	check(err)
	_, err = users.Set(ctx, "ann", "admin")
	check(err)
	check(first.Leave(ctx)) // hands its keys over

	users, err = ponos.StoreOf(ctx, second, "users", ponos.Text())
	check(err)
	role, _, err := users.Get(ctx, "ann")
	check(err)
	fmt.Println(role)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
