package main

import (
	"errors"
	"log"
	"os"
	"path/filepath"

	bolt "go.etcd.io/bbolt"
)

// openDatabase opens or creates the database, and makes the path to it durable.
func openDatabase(dir string) (*bolt.DB, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	path := filepath.Join(dir, "shardkv.db")
	if _, err := os.Stat(path); errors.Is(err, os.ErrNotExist) {
		if err := createDatabase(path); err != nil {
			return nil, err
		}
	}
	if err := syncDir(dir); err != nil {
		return nil, err
	}
	return bolt.Open(path, 0o600, &bolt.Options{Timeout: shutdownTimeout})
}

// createDatabase uses a temporary name because bbolt cannot open a half-initialized file.
func createDatabase(path string) error {
	temporary := path + ".new"
	if err := errors.Join(makeDir(filepath.Dir(path)), os.RemoveAll(temporary)); err != nil {
		return err
	}
	db, err := bolt.Open(temporary, 0o600, nil)
	if err != nil {
		return err
	}
	if err := db.Close(); err != nil {
		return err
	}
	return os.Rename(temporary, path)
}

func makeDir(dir string) error {
	if _, err := os.Stat(dir); errors.Is(err, os.ErrNotExist) {
		if err := errors.Join(makeDir(filepath.Dir(dir)), os.MkdirAll(dir, 0o700)); err != nil {
			return err
		}
	}
	return syncDir(filepath.Dir(dir))
}

func syncDir(dir string) error {
	f, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// haltOn stops the process on a storage error: after a failed fsync, the disk's state is unknown.
func haltOn(err error) {
	if err != nil {
		log.Fatalf("storage failed: %v", err)
	}
}
