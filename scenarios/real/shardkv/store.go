package main

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"
	"sync"

	bolt "go.etcd.io/bbolt"
)

const (
	pageBytes  = 1 << 20
	metaBucket = "meta"
	rosterKey  = "roster"
)

// summary describes a node's copy of a partition.
type summary struct {
	Records  int
	Digest   uint64
	Epoch    uint64 // Changes when records may have disappeared: on a drop or a restart.
	Revision uint64 // Changes with the content.
	Covers   bool   // The copy has every write acknowledged before the asking process started.
}

type partition struct {
	summary
	covered []incarnation
	pins    uint64 // Counts the times that a sender was told that this copy holds a record.
}

// store keeps one bucket for each partition.
//
//  1. Readers see only durable records.
//  2. Within an epoch, the version of a key never decreases.
//  3. A copy is not dropped if a sender has relied on it since its handoff began. Otherwise, two
//     nodes with different views could hand a partition to each other and both drop it.
type store struct {
	bugs  bugSet
	clock clock

	mu        sync.RWMutex
	db        *bolt.DB
	parts     [partitionCount]partition
	trees     [partitionCount]tree // Nil without -sync trees.
	hintCount int
	sealed    bool
}

func bucketName(p int) []byte { return []byte{'p', byte(p)} }

func openStore(cfg config, self incarnation) (*store, error) {
	db, err := openDatabase(cfg.dataDir)
	if err != nil {
		return nil, err
	}
	s := &store{db: db, bugs: cfg.bugs}
	// A killed process may have left its last commit in the page cache.
	if err := db.Sync(); err != nil {
		return nil, err
	}
	return s, db.Update(func(tx *bolt.Tx) error {
		for p := range s.parts {
			s.parts[p].Epoch = uint64(self)
			if cfg.syncMode == syncTrees {
				s.trees[p] = tree{}
			}
			b, err := tx.CreateBucketIfNotExists(bucketName(p))
			if err != nil {
				return err
			}
			c := b.Cursor()
			for key, raw := c.First(); key != nil; key, raw = c.Next() {
				s.account(p, decodeHeader(string(key), raw), +1)
			}
		}
		_, err := tx.CreateBucketIfNotExists([]byte(metaBucket))
		return err
	})
}

// close keeps the lock, so that abandoned requests wait for the exit and never see a closed file.
func (s *store) close() {
	s.mu.Lock()
	haltOn(s.db.Close())
}

// account adds a record to the summary (delta +1) or removes it (delta -1).
func (s *store) account(p int, r record, delta int) {
	s.clock.observe(r.Version)
	identity := record{Value: r.Key, Version: r.Version}.encode()
	if s.bugs[digestKeysOnly] {
		identity = []byte(r.Key)
	}
	hash := sha256.Sum256(identity)
	s.parts[p].Digest ^= binary.BigEndian.Uint64(hash[:])
	s.parts[p].Records += delta
	s.parts[p].Revision++
	if s.trees[p] != nil && delta > 0 {
		s.trees[p].set(r.Key, r.Version)
	}
}

func (s *store) readTree(p int, read func(tree)) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	read(s.trees[p])
}

// view requires the lock.
func (s *store) view(p int, read func(*bolt.Bucket)) {
	haltOn(s.db.View(func(tx *bolt.Tx) error {
		read(tx.Bucket(bucketName(p)))
		return nil
	}))
}

func (s *store) get(key string, asker incarnation) (r record, covered bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	p := partitionOf(key)
	s.view(p, func(b *bolt.Bucket) { r = decodeRecord(key, b.Get([]byte(key))) })
	return r, slices.Contains(s.parts[p].covered, asker)
}

// fetch returns the records of the first keys. It stops at about pageBytes, or at a missing key.
func (s *store) fetch(p int, keys []string) (records []record) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	s.view(p, func(b *bolt.Bucket) {
		size := 0
		for _, key := range keys {
			raw := b.Get([]byte(key))
			if size += len(key) + len(raw); raw == nil || size > pageBytes && len(records) > 0 {
				return
			}
			records = append(records, decodeRecord(key, raw))
		}
	})
	return records
}

// wanted returns the keys of the offered records that are newer than the stored ones.
func (s *store) wanted(p int, offered []record) (keys []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.parts[p].pins++
	s.view(p, func(b *bolt.Bucket) {
		for _, r := range offered {
			if r.Version.after(decodeHeader(r.Key, b.Get([]byte(r.Key))).Version) {
				keys = append(keys, r.Key)
			}
		}
	})
	return keys
}

// merge durably stores the records that are newer than the stored ones.
func (s *store) merge(p int, records []record) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sealed {
		return errors.New("the node has left")
	}
	s.parts[p].pins++
	tx, err := s.db.Begin(true)
	haltOn(err)
	b, before := tx.Bucket(bucketName(p)), s.parts[p].Revision
	for _, r := range records {
		old := decodeHeader(r.Key, b.Get([]byte(r.Key)))
		if !r.Version.after(old.Version) {
			continue
		}
		if old.Version != (version{}) {
			s.account(p, old, -1)
		}
		s.account(p, r, +1)
		haltOn(b.Put([]byte(r.Key), r.encode()))
	}
	if s.parts[p].Revision == before {
		return tx.Rollback()
	}
	haltOn(tx.Commit())
	return nil
}

type scanRequest struct {
	Partition   int
	Epoch       uint64
	From        string
	Keys        []string // Sorted. If empty, all keys match.
	HeadersOnly bool
}

type page struct {
	Records []record
	Next    string // Empty on the last page.
}

// scan returns about pageBytes of records. It fails if the partition's epoch has changed.
func (s *store) scan(req scanRequest) (out page, err error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if req.Partition < 0 || req.Partition >= partitionCount || s.parts[req.Partition].Epoch != req.Epoch {
		return out, errors.New("the copy is no longer here")
	}
	decode := decodeRecord
	if req.HeadersOnly {
		decode = decodeHeader
	}
	s.view(req.Partition, func(b *bolt.Bucket) {
		c, size := b.Cursor(), 0
		for key, raw := c.Seek([]byte(req.From)); key != nil; key, raw = c.Next() {
			if _, found := slices.BinarySearch(req.Keys, string(key)); !found && len(req.Keys) > 0 {
				continue
			}
			r := decode(string(key), raw)
			if r.Deleted && s.bugs[syncSkipsTombstones] {
				continue
			}
			size += headerBytes + len(r.Key) + len(r.Value)
			if size > pageBytes && (len(out.Records) > 0 || s.bugs[oversizedRecord]) {
				out.Next = r.Key
				return
			}
			out.Records = append(out.Records, r)
		}
	})
	return out, nil
}

func (s *store) partition(p int) partition {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.parts[p]
}

func (s *store) summaries(asker incarnation) (all [partitionCount]summary) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for p, part := range s.parts {
		all[p] = part.summary
		all[p].Covers = slices.Contains(part.covered, asker)
	}
	return all
}

// cover notes that the copy has every write acknowledged before the given processes started.
func (s *store) cover(p int, processes []incarnation) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.parts[p].covered = processes
}

// drop deletes the copy, unless it has been pinned since the snapshot was taken.
func (s *store) drop(p int, snapshot partition) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.parts[p].pins != snapshot.pins {
		return errors.New("records arrived during the handoff")
	}
	haltOn(s.db.Update(func(tx *bolt.Tx) error {
		if err := tx.DeleteBucket(bucketName(p)); err != nil {
			return err
		}
		_, err := tx.CreateBucket(bucketName(p))
		return err
	}))
	s.parts[p] = partition{summary: summary{Epoch: snapshot.Epoch + 1}}
	clear(s.trees[p])
	return nil
}

// sealIfEmpty makes a store without records or hints reject all further records.
func (s *store) sealIfEmpty() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sealed = s.hintCount == 0 && !slices.ContainsFunc(s.parts[:], func(p partition) bool { return p.Records > 0 })
	return s.sealed
}

func (s *store) loadRoster() (raw []byte) {
	haltOn(s.db.View(func(tx *bolt.Tx) error {
		raw = slices.Clone(tx.Bucket([]byte(metaBucket)).Get([]byte(rosterKey)))
		return nil
	}))
	return raw
}

func (s *store) saveRoster(raw []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	haltOn(s.db.Update(func(tx *bolt.Tx) error {
		return tx.Bucket([]byte(metaBucket)).Put([]byte(rosterKey), raw)
	}))
}
