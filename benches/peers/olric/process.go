package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"time"
)

// process is a member in a process of its own.
type process struct {
	command *exec.Cmd
	input   io.WriteCloser
	output  *bufio.Reader
}

// spawn starts one that knows these others, and says where they find it.
func spawn(copies int, peers []string) (*process, string, error) {
	command := exec.Command(os.Args[0], append([]string{memberFlag, strconv.Itoa(copies)}, peers...)...)
	command.Stderr = os.Stderr
	input, err := command.StdinPipe()
	if err != nil {
		return nil, "", err
	}
	output, err := command.StdoutPipe()
	if err != nil {
		return nil, "", err
	}
	if err := command.Start(); err != nil {
		return nil, "", err
	}
	member, address := &process{command, input, bufio.NewReader(output)}, ""
	_, err = fmt.Fscanln(member.output, &address)
	return member, address, err
}

// serve is the other end: it prints its address, and then its processor time for each line that it reads. It ends with its input.
func serve(copies string, peers []string) error {
	count, err := strconv.Atoi(copies)
	if err != nil {
		return err
	}
	_, address, err := start(count, peers)
	if err != nil {
		return err
	}
	fmt.Println(address)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		fmt.Println(spent().Nanoseconds())
	}
	return nil
}

func (p *process) stop() {
	_ = p.input.Close()
	_ = p.command.Wait()
}

// spentByAll is the processor time that this process and the others have used.
func spentByAll(others []*process) (time.Duration, error) {
	all := spent()
	for _, other := range others {
		var its time.Duration
		if _, err := fmt.Fprintln(other.input); err != nil {
			return 0, err
		}
		if _, err := fmt.Fscanln(other.output, &its); err != nil {
			return 0, err
		}
		all += its
	}
	return all, nil
}

func spent() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
