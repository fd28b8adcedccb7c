// Puts keys with etcd's own client, and prints what it measured as JSON.
//
//	load ENDPOINTS WRITERS SECONDS [PID]
//
// With a PID, it kills that process after a second. Writers then give up on a put after 50 ms and send another one, so that the
// longest gap is that of the cluster, not that of a lost request. Gaps that begin more than a second after the kill are reported
// separately: a virtual machine with free page reporting stalls two seconds after any large process has ended.
package main

import (
	"context"
	"fmt"
	"os"
	"runtime/debug"
	"sort"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"go.etcd.io/etcd/clientv3"
)

func number(index int) int {
	value, err := strconv.Atoi(os.Args[index])
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	// Collects garbage rarely. The client shares the cores with the servers, so it should use as little CPU time as
	// possible.
	debug.SetGCPercent(2000)
	client, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(os.Args[1], ",")})
	if err != nil {
		panic(err)
	}
	timeout := 10 * time.Second
	if len(os.Args) > 4 {
		timeout = 50 * time.Millisecond
		time.AfterFunc(time.Second, func() { syscall.Kill(number(4), syscall.SIGKILL) })
	}
	var lock sync.Mutex
	var writers sync.WaitGroup
	var latencies []time.Duration
	var gap, laterGap time.Duration
	failed := 0
	value := strings.Repeat("v", 256)
	last := time.Now()
	later := last.Add(2 * time.Second)
	end := last.Add(time.Duration(number(3)) * time.Second)
	for writer := 0; writer < number(2); writer++ {
		writers.Add(1)
		go func(writer int) {
			defer writers.Done()
			for i := 0; time.Now().Before(end); i++ {
				began := time.Now()
				limited, cancel := context.WithTimeout(context.Background(), timeout)
				_, err := client.Put(limited, fmt.Sprintf("load/%d/%d", writer, i%100), value)
				cancel()
				lock.Lock()
				now := time.Now()
				longest := &gap
				if last.After(later) {
					longest = &laterGap
				}
				if now.Sub(last) > *longest {
					*longest = now.Sub(last)
				}
				if err == nil {
					latencies = append(latencies, now.Sub(began))
					last = now
				} else {
					failed++
				}
				lock.Unlock()
			}
		}(writer)
	}
	writers.Wait()
	sort.Slice(latencies, func(i, j int) bool { return latencies[i] < latencies[j] })
	fmt.Printf(`{"puts_per_second": %d, "median_ms": %.3f, "gap_ms": %d, "later_gap_ms": %d, "failed": %d}`+"\n",
		len(latencies)/number(3), latencies[len(latencies)/2].Seconds()*1000, gap.Milliseconds(), laterGap.Milliseconds(), failed)
}
