package main

import (
	"encoding/binary"
	"hash/crc32"
	"sync"
	"time"
)

const (
	partitionCount = 32
	maxKeyBytes    = 1 << 10
	maxValueBytes  = 8 << 20
	headerBytes    = 17
)

func partitionOf(key string) int {
	return int(crc32.ChecksumIEEE([]byte(key)) % partitionCount)
}

// version orders the writes of a key. The zero version means that there was no write.
type version struct {
	Nanos  uint64
	Writer incarnation
}

func (v version) after(other version) bool {
	return v.Nanos > other.Nanos || v.Nanos == other.Nanos && v.Writer > other.Writer
}

// record is a value or a tombstone.
type record struct {
	Key, Value string
	Version    version
	Deleted    bool
}

func (r record) encode() []byte {
	raw := make([]byte, headerBytes, headerBytes+len(r.Value))
	binary.BigEndian.PutUint64(raw, r.Version.Nanos)
	binary.BigEndian.PutUint64(raw[8:], uint64(r.Version.Writer))
	if r.Deleted {
		raw[16] = 1
	}
	return append(raw, r.Value...)
}

// decodeHeader decodes all but the value. A missing record (nil) has the zero version.
func decodeHeader(key string, raw []byte) record {
	if raw == nil {
		return record{Key: key}
	}
	v := version{binary.BigEndian.Uint64(raw), incarnation(binary.BigEndian.Uint64(raw[8:]))}
	return record{Key: key, Version: v, Deleted: raw[16] == 1}
}

func decodeRecord(key string, raw []byte) record {
	r := decodeHeader(key, raw)
	if raw != nil {
		r.Value = string(raw[headerBytes:])
	}
	return r
}

// clock follows the wall clock, but stays ahead of every version that the node has seen.
type clock struct {
	mu    sync.Mutex
	nanos uint64
}

func (c *clock) next(writer incarnation) version {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nanos = max(c.nanos+1, uint64(time.Now().UnixNano()))
	return version{c.nanos, writer}
}

func (c *clock) observe(v version) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nanos = max(c.nanos, v.Nanos)
}
