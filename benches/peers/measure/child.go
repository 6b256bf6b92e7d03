package measure

import (
	"fmt"
	"io"
	"os"
	"os/exec"
)

// Spawn runs this program once more, and waits until it has called Serve. It ends with stop, or with this process.
func Spawn(arguments ...string) (stop func(), err error) {
	command := exec.Command(os.Args[0], arguments...)
	command.Stderr = os.Stderr
	input, err := command.StdinPipe()
	if err != nil {
		return nil, err
	}
	output, err := command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := command.Start(); err != nil {
		return nil, err
	}
	_, err = output.Read(make([]byte, 1))
	return func() { _, _ = input.Close(), command.Wait() }, err
}

// Serve tells the parent that this process is ready, and waits until it is stopped.
func Serve() error {
	fmt.Println()
	_, err := io.Copy(io.Discard, os.Stdin)
	return err
}
