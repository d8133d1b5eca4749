package main

import (
	"bytes"
	"encoding/binary"
	"log"
	"strings"
	"time"

	bolt "go.etcd.io/bbolt"
)

const (
	hintBucket   = "hints"
	hintLifetime = 3 * time.Hour
	maxHints     = 100_000
)

// hint is a record that an owner has not acknowledged. The store keeps the newest one for each
// owner and key, sorted by owner and partition.
type hint struct {
	record
	owner   string
	created time.Time
}

func hintPrefix(owner string, p int) []byte { return append([]byte(owner), 0, byte(p)) }

func (h hint) id() []byte { return append(hintPrefix(h.owner, partitionOf(h.Key)), h.Key...) }

func (h hint) encode() []byte {
	return append(binary.BigEndian.AppendUint64(nil, uint64(h.created.Unix())), h.record.encode()...)
}

func decodeHint(id, raw []byte) hint {
	owner, rest, _ := strings.Cut(string(id), "\x00")
	return hint{decodeRecord(rest[1:], raw[8:]), owner, time.Unix(int64(binary.BigEndian.Uint64(raw)), 0)}
}

func (s *store) updateHints(edit func(*bolt.Bucket)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	haltOn(s.db.Update(func(tx *bolt.Tx) error {
		b, err := tx.CreateBucketIfNotExists([]byte(hintBucket))
		if err == nil {
			edit(b)
		}
		return err
	}))
}

// openHints counts the hints, and moves the clock past them.
func (s *store) openHints() {
	s.updateHints(func(b *bolt.Bucket) {
		c := b.Cursor()
		for id, raw := c.First(); id != nil; id, raw = c.Next() {
			s.clock.observe(decodeHint(id, raw).Version)
			s.hintCount++
		}
	})
}

func (s *store) saveHint(owner string, r record) {
	h := hint{r, owner, time.Now()}
	s.updateHints(func(b *bolt.Bucket) {
		switch old := b.Get(h.id()); {
		case old == nil && s.hintCount >= maxHints:
			log.Printf("no hint for %s: the node has %d hints", owner, maxHints)
			return
		case old == nil:
			s.hintCount++
		case !h.Version.after(decodeHint(h.id(), old).Version):
			return
		}
		haltOn(b.Put(h.id(), h.encode()))
	})
}

// deleteHints keeps those that a newer write has replaced in the meantime.
func (s *store) deleteHints(hints []hint) {
	if len(hints) == 0 {
		return
	}
	s.updateHints(func(b *bolt.Bucket) {
		for _, h := range hints {
			if raw := b.Get(h.id()); raw != nil && decodeHint(h.id(), raw).Version == h.Version {
				haltOn(b.Delete(h.id()))
				s.hintCount--
			}
		}
	})
}

// nextHints returns about pageBytes of an owner's hints for one partition. They follow the id
// after, which is nil for the first page.
func (s *store) nextHints(owner string, after []byte) (hints []hint) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	prefix := append([]byte(owner), 0)
	if after == nil {
		after = prefix
	}
	haltOn(s.db.View(func(tx *bolt.Tx) error {
		c, size := tx.Bucket([]byte(hintBucket)).Cursor(), 0
		for id, raw := c.Seek(append(after, 0)); bytes.HasPrefix(id, prefix); id, raw = c.Next() {
			if size += len(id) + len(raw); size > pageBytes && len(hints) > 0 {
				break
			}
			h := decodeHint(id, raw)
			hints, prefix = append(hints, h), hintPrefix(owner, partitionOf(h.Key))
		}
		return nil
	}))
	return hints
}
