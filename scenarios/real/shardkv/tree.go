package main

import (
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
)

const (
	treeDigits = "0123456789abcdef"
	treeDepth  = 5
	maxListed  = 4 // A subtree with more records is described by its children.
)

type treeHash [16]byte

// tree is the hash tree of a partition, indexed by path. The root is "", and empty subtrees are absent.
type tree map[string]subtree

type subtree struct {
	hash     treeHash
	records  int
	versions map[string]version // Only in a leaf.
}

// branch is the hash of the subtree at a path.
type branch struct {
	Path string
	Hash treeHash
}

// difference describes a subtree by either its children or its records, which have no values.
type difference struct {
	Path     string
	Children []branch
	Headers  []record
}

func hashOf(key string, v version) treeHash {
	sum := sha256.Sum256(record{Value: key, Version: v}.encode())
	return treeHash(sum[:])
}

func (h treeHash) xor(other treeHash) treeHash {
	subtle.XORBytes(h[:], h[:], other[:])
	return h
}

// set adds a key, or replaces its version.
func (t tree) set(key string, v version) {
	sum := sha256.Sum256([]byte(key))
	leaf := hex.EncodeToString(sum[:])[:treeDepth]
	change, added := hashOf(key, v), 1
	if old, found := t[leaf].versions[key]; found {
		change, added = change.xor(hashOf(key, old)), 0
	}
	if t[leaf].records == 0 {
		t[leaf] = subtree{versions: map[string]version{}}
	}
	t[leaf].versions[key] = v
	for depth := 0; depth <= treeDepth; depth++ {
		old := t[leaf[:depth]]
		t[leaf[:depth]] = subtree{old.hash.xor(change), old.records + added, old.versions}
	}
}

// children includes the empty ones, where a peer may have records.
func (t tree) children(path string) (all []branch) {
	for _, digit := range treeDigits {
		child := path + string(digit)
		all = append(all, branch{child, t[child].hash})
	}
	return all
}

// headers returns the keys and versions below a path.
func (t tree) headers(path string) (all []record) {
	for key, v := range t[path].versions {
		all = append(all, record{Key: key, Version: v})
	}
	if len(path) < treeDepth && t[path].records > 0 {
		for _, child := range t.children(path) {
			all = append(all, t.headers(child.Path)...)
		}
	}
	return all
}

// differing returns this tree's branches at the paths where a peer has another hash.
func (t tree) differing(theirs []branch) (ours []branch) {
	for _, b := range theirs {
		if hash := t[b.Path].hash; hash != b.Hash {
			ours = append(ours, branch{b.Path, hash})
		}
	}
	return ours
}

func (t tree) describe(path string) difference {
	if len(path) == treeDepth || t[path].records <= maxListed {
		return difference{Path: path, Headers: t.headers(path)}
	}
	return difference{Path: path, Children: t.children(path)}
}
