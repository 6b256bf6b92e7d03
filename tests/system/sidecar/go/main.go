// Rounds of go-redis on the port in its argument.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/redis/go-redis/v9"
)

func main() {
	ctx := context.Background()
	// After its default timeout, go-redis would send an INCR again on a loaded machine.
	client := redis.NewClient(&redis.Options{Addr: "127.0.0.1:" + os.Args[1], ReadTimeout: time.Minute})
	for number := int64(1); ; number++ {
		pipe := client.Pipeline()
		count := pipe.Incr(ctx, "go:count")
		created := pipe.SetNX(ctx, "go:a", number, time.Hour)
		value := pipe.GetDel(ctx, "go:a")
		if _, err := pipe.Exec(ctx); err != nil {
			log.Fatal(err)
		}
		if count.Val() != number || !created.Val() || value.Val() != fmt.Sprint(number) {
			log.Fatalln("round", number, count, created, value)
		}
		fmt.Println(number)
	}
}
