// The file system that a stack of tar files describes. It is built in memory and written at the
// end, so that the host never resolves a link, a `..` or a whiteout of an archive.
//
// Invariants:
// 1. Each key is "" for the root, or `/a/b` without `.`, `..` or empty components.
// 2. The parent of each key is a key too, and is a directory.
#pragma once

#include <string>
#include <vector>

#include "model/tree_map.hpp"
#include "sim/servers/images/result.hpp"
#include "sim/servers/images/tar.hpp"

namespace rejoin::os::images {

class FileTree {
 public:
  // Applies a changeset, as the OCI image specification defines it in layer.md. Symbolic links in
  // the parents of an entry are followed as after a chroot.
  [[nodiscard]] Result<> add_layer(const std::vector<TarEntry>& entries);

  // The file on the host that has the bytes of `name`. Empty unless that leads to a regular file.
  [[nodiscard]] std::string content_of(const std::string& name) const;

  // Creates the directory `root`. Its owner can read everything and enter and empty every
  // directory, and nobody else can write.
  [[nodiscard]] Result<> write(const std::string& root) const;

 private:
  struct Node {
    TarEntry entry;
    int layer = 0;  // the last one that added this node, or anything below it
  };

  [[nodiscard]] Result<> add(TarEntry entry);
  [[nodiscard]] Result<std::string> resolve(const std::string& name) const;
  // Like resolve, but does not follow the last component.
  [[nodiscard]] Result<std::string> locate(const std::string& name) const;
  [[nodiscard]] Result<> make_parents(const std::string& key);
  void remove_below(const std::string& key, int before_layer);

  TreeMap<std::string, Node> nodes_{{"", Node{}}};
  int layer_ = 0;
};

}  // namespace rejoin::os::images
