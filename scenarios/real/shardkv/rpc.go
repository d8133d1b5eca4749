package main

import (
	"bytes"
	"context"
	"encoding/gob"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync/atomic"
	"time"
)

const (
	dialTimeout     = 3 * time.Second
	idleTimeout     = 90 * time.Second
	maxIdlePerPeer  = 32
	maxMessageBytes = maxValueBytes + pageBytes
)

// traffic counts the bytes of message bodies. A nil counter counts nothing.
type traffic struct{ sent, received atomic.Int64 }

func (t *traffic) add(sent, received int64) {
	if t != nil {
		t.sent.Add(sent)
		t.received.Add(received)
	}
}

func newPeerClient() *http.Client {
	return &http.Client{Transport: &http.Transport{
		DialContext:         (&net.Dialer{Timeout: dialTimeout}).DialContext,
		MaxIdleConnsPerHost: maxIdlePerPeer,
		IdleConnTimeout:     idleTimeout,
	}}
}

// rpc is an idempotent request between nodes, encoded with gob.
type rpc[Request, Reply any] struct {
	path    string
	timeout time.Duration
	handle  func(*node, Request) (Reply, error)
}

// call runs the request on the node at addr, which may be this node.
func (r rpc[Request, Reply]) call(ctx context.Context, n *node, addr string, in Request, t *traffic) (out Reply, err error) {
	if addr == n.addr {
		return r.handle(n, in)
	}
	ctx, cancel := context.WithTimeout(ctx, r.timeout)
	defer cancel()
	var body bytes.Buffer
	if err := gob.NewEncoder(&body).Encode(in); err != nil {
		return out, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+addr+r.path, &body)
	if err != nil {
		return out, err
	}
	req.Header["Idempotency-Key"] = nil // Lets net/http retry when a pooled connection is stale.
	resp, err := n.client.Do(req)
	if err != nil {
		return out, err
	}
	defer resp.Body.Close()
	raw, err := io.ReadAll(io.LimitReader(resp.Body, maxMessageBytes))
	t.add(req.ContentLength, int64(len(raw)))
	if err != nil {
		return out, err
	}
	if resp.StatusCode != http.StatusOK {
		return out, fmt.Errorf("%s: %s", addr, bytes.TrimSpace(raw))
	}
	err = gob.NewDecoder(bytes.NewReader(raw)).Decode(&out)
	return out, err
}

func (r rpc[Request, Reply]) register(mux *http.ServeMux, n *node, t *traffic) {
	mux.HandleFunc(r.path, func(w http.ResponseWriter, req *http.Request) {
		var in Request
		if err := gob.NewDecoder(http.MaxBytesReader(w, req.Body, maxMessageBytes)).Decode(&in); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		var body bytes.Buffer
		out, err := r.handle(n, in)
		if err == nil {
			err = gob.NewEncoder(&body).Encode(out)
		}
		t.add(int64(body.Len()), req.ContentLength)
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		_, _ = body.WriteTo(w) // The caller notices a lost reply.
	})
}
