package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
)

// A JSON escape takes up to six bytes for one.
const maxRequestBytes = 6 * (maxValueBytes + 2*maxKeyBytes)

type request struct {
	Key   string  `json:"key"`
	Value *string `json:"value"`
}

type object map[string]any

// response is the envelope of every answer.
type response struct {
	status int
	OK     bool   `json:"ok"`
	Result object `json:"result,omitempty"`
	Error  object `json:"error,omitempty"`
}

func success(result object) response {
	return response{status: http.StatusOK, OK: true, Result: result}
}

func failure(status int, code, message string) response {
	return response{status: status, Error: object{"code": code, "message": message}}
}

func (n *node) routes() http.Handler {
	mux := http.NewServeMux()
	route := func(method, path string, handle func(*http.Request) response) {
		mux.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) {
			resp := failure(http.StatusMethodNotAllowed, "bad_method", "use "+method)
			if r.Method == method {
				r.Body = http.MaxBytesReader(w, r.Body, maxRequestBytes)
				resp = handle(r)
			}
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(resp.status)
			_ = json.NewEncoder(w).Encode(resp) // Fails only if the client is gone.
		})
	}
	route(http.MethodPost, "/v1/put", keyed(n.handlePut))
	route(http.MethodPost, "/v1/get", keyed(n.handleGet))
	route(http.MethodPost, "/v1/delete", keyed(n.handleDelete))
	route(http.MethodPost, "/v1/local", keyed(n.handleLocal))
	route(http.MethodPost, "/v1/owners", keyed(n.handleOwners))
	route(http.MethodPost, "/v1/drain", n.handleDrain)
	route(http.MethodGet, "/v1/stats", n.handleStats)
	route(http.MethodGet, "/readyz", n.handleReady)
	route(http.MethodGet, "/healthz", func(*http.Request) response { return success(nil) })

	statusRPC.register(mux, n, &n.statusTraffic)
	readRPC.register(mux, n, nil)
	writeRPC.register(mux, n, nil)
	scanRPC.register(mux, n, &n.syncTraffic)
	offerRPC.register(mux, n, &n.syncTraffic)
	importRPC.register(mux, n, &n.syncTraffic)
	if n.syncMode == syncTrees {
		compareRPC.register(mux, n, &n.syncTraffic)
		fetchRPC.register(mux, n, &n.syncTraffic)
	}
	return mux
}

func keyed(handle func(request) response) func(*http.Request) response {
	return func(r *http.Request) response {
		var req request
		var tooLarge *http.MaxBytesError
		switch err := json.NewDecoder(r.Body).Decode(&req); {
		case errors.As(err, &tooLarge), req.Value != nil && len(*req.Value) > maxValueBytes:
			return failure(http.StatusRequestEntityTooLarge, "too_large", fmt.Sprintf("a value has at most %d bytes", maxValueBytes))
		case err != nil:
			return failure(http.StatusBadRequest, "bad_request", err.Error())
		case req.Key == "" || len(req.Key) > maxKeyBytes:
			return failure(http.StatusBadRequest, "bad_request", fmt.Sprintf("a key has 1 to %d bytes", maxKeyBytes))
		}
		return handle(req)
	}
}

func (v version) String() string { return fmt.Sprintf("%019d-%016x", v.Nanos, v.Writer) }

func writeResponse(r record, err error) response {
	if err != nil {
		return failure(http.StatusServiceUnavailable, "unavailable", err.Error())
	}
	return success(object{"version": r.Version.String()})
}

func readResponse(r record, err error) response {
	if err != nil {
		return failure(http.StatusServiceUnavailable, "unavailable", err.Error())
	}
	if r.Deleted || r.Version == (version{}) {
		return failure(http.StatusNotFound, "not_found", "no such key")
	}
	return success(object{"value": r.Value, "version": r.Version.String()})
}

func (n *node) handlePut(req request) response {
	if req.Value == nil {
		return failure(http.StatusBadRequest, "bad_request", "the value is missing")
	}
	return writeResponse(n.write(record{Key: req.Key, Value: *req.Value}))
}

func (n *node) handleDelete(req request) response {
	return writeResponse(n.write(record{Key: req.Key, Deleted: true}))
}

func (n *node) handleGet(req request) response { return readResponse(n.read(req.Key)) }

func (n *node) handleLocal(req request) response {
	if !n.owns(partitionOf(req.Key)) {
		return failure(http.StatusMisdirectedRequest, "not_owner", errNotOwner.Error())
	}
	local := n.readLocal(req.Key)
	if !local.Ready {
		return failure(http.StatusServiceUnavailable, "not_ready", "the partition is catching up")
	}
	return readResponse(local.Record, nil)
}

func (n *node) handleOwners(req request) response {
	p := partitionOf(req.Key)
	return success(object{"partition": p, "owners": append([]string{}, n.cluster.view().owners[p]...)})
}

func (n *node) handleReady(*http.Request) response {
	if !n.ready.Load() || n.cluster.state() != active {
		return failure(http.StatusServiceUnavailable, "not_ready", "the node is catching up or leaving")
	}
	return success(nil)
}

func (n *node) handleDrain(*http.Request) response {
	switch r := n.cluster.view().roster; {
	case r[n.name].State == joining:
		return failure(http.StatusServiceUnavailable, "not_ready", "the node has not joined yet")
	case r[n.name].State == active && r.count(active) == 1:
		return failure(http.StatusConflict, "last_node", "no other node can take the data")
	}
	n.cluster.advance(draining)
	log.Print("draining")
	return success(nil)
}

func (n *node) handleStats(*http.Request) response {
	return success(object{
		"members_alive":         len(n.cluster.view().alive),
		"sync_mode":             n.syncMode,
		"sync_bytes_sent":       n.syncTraffic.sent.Load(),
		"sync_bytes_received":   n.syncTraffic.received.Load(),
		"status_bytes_sent":     n.statusTraffic.sent.Load(),
		"status_bytes_received": n.statusTraffic.received.Load(),
	})
}
