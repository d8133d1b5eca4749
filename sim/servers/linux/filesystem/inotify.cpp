#include "sim/servers/linux/filesystem/inotify.hpp"

#include <sys/ioctl.h>
#include <array>
#include "model/algo.hpp"
#include "sim/servers/linux/network/address.hpp"

namespace rejoin::sim::real {

Inotify::~Inotify() {
  for (auto& [number, watch] : watches_) std::erase(watch.inode->watches, &watch);
}

int Inotify::add_watch(const std::shared_ptr<Inode>& inode, std::uint32_t mask) {
  const auto found = algo::find(inode->watches, this, &InotifyWatch::instance);
  if (found == inode->watches.end()) {
    const int number = ++last_number_;
    inode->watches.push_back(&(watches_[number] = {this, number, mask, inode}));
    return number;
  }
  if ((mask & IN_MASK_CREATE) != 0) return -EEXIST;
  (*found)->mask = mask | ((mask & IN_MASK_ADD) != 0 ? (*found)->mask : 0);
  return (*found)->number;
}

int Inotify::remove_watch(int number) {
  const auto found = watches_.find(number);
  if (found == watches_.end()) return -EINVAL;
  std::erase(found->second.inode->watches, &found->second);
  watches_.erase(found);
  enqueue(number, IN_IGNORED);
  return 0;
}

void Inotify::enqueue(int watch, std::uint32_t mask, std::string name, std::uint32_t cookie) {
  constexpr std::size_t kQueuedMax = 16'384;  // fs.inotify.max_queued_events
  using Header = std::array<std::uint32_t, 4>;
  if (!name.empty()) name.resize((name.size() / sizeof(Header) + 1) * sizeof(Header));
  std::string event = events_.size() >= kQueuedMax
                          ? raw_bytes(Header{~0U, IN_Q_OVERFLOW, 0, 0})
                          : raw_bytes(Header{static_cast<std::uint32_t>(watch), mask, cookie,
                                             static_cast<std::uint32_t>(name.size())}) +
                                name;
  if (!events_.empty() && events_.back() == event) return;
  events_.push_back(std::move(event));
  notify(kReadable);
}

Outcome Inotify::read(GuestThread& thread, const Buffers& to, int flags) {
  if (events_.empty()) return wait_for(thread, flags);
  std::string data;
  for (; !events_.empty() && data.size() + events_.front().size() <= size_of(to);
       events_.pop_front())
    data += events_.front();
  if (data.empty()) return -EINVAL;
  return copy_out(thread, to, data) ? static_cast<long>(data.size()) : -EFAULT;
}

Outcome Inotify::control(GuestThread& thread, unsigned request, std::uint64_t argument) {
  if (request != FIONREAD) return -ENOTTY;
  int bytes = 0;
  for (const std::string& event : events_) bytes += static_cast<int>(event.size());
  return thread.memory().put(argument, bytes) ? 0 : -EFAULT;
}

namespace inotify {
namespace {

struct Event {
  std::uint32_t mask = 0;
  std::string_view name{};
  std::uint32_t cookie = 0;
  bool is_unlinked = false;
};

std::uint32_t with_type(std::uint32_t event, const Inode& inode) {
  const bool has_type = inode.is_directory() && event != IN_DELETE_SELF && event != IN_MOVE_SELF;
  return has_type ? event | IN_ISDIR : event;
}

void deliver(const Inode& watched, const Event& event) {
  if (watched.watches.empty()) return;
  for (const InotifyWatch* const watch : std::vector(watched.watches)) {
    if ((watch->mask & event.mask & IN_ALL_EVENTS) == 0) continue;
    if (event.is_unlinked && (watch->mask & IN_EXCL_UNLINK) != 0) continue;
    watch->instance->enqueue(watch->number, event.mask, std::string(event.name), event.cookie);
    if ((watch->mask & IN_ONESHOT) != 0) watch->instance->remove_watch(watch->number);
  }
}

}  // namespace
}  // namespace inotify

void notify_directory(const Dentry& entry, std::uint32_t event, std::uint32_t cookie) {
  inotify::deliver(*entry.parent->inode,
                   {inotify::with_type(event, *entry.inode), entry.name, cookie});
}

void notify_inode(Inode& inode, std::uint32_t event) {
  inotify::deliver(inode, {inotify::with_type(event, inode)});
}

void notify_file(const Dentry& entry, std::uint32_t event) {
  const std::uint32_t mask = inotify::with_type(event, *entry.inode);
  const bool is_unlinked = entry.is_removed && event != IN_ATTRIB;
  if (entry.parent && entry.parent->inode->mount == entry.inode->mount)
    inotify::deliver(*entry.parent->inode,
                     {.mask = mask, .name = entry.name, .is_unlinked = is_unlinked});
  inotify::deliver(*entry.inode, {.mask = mask, .is_unlinked = is_unlinked});
}

void notify_opened(const Dentry& entry) {
  ++entry.inode->open_files;
  notify_file(entry, IN_OPEN);
}

void notify_closed(const Dentry& entry, bool was_writable) {
  --entry.inode->open_files;
  notify_file(entry, was_writable ? IN_CLOSE_WRITE : IN_CLOSE_NOWRITE);
  notify_if_deleted(*entry.inode);
}

std::shared_ptr<void> hold_inode(const std::shared_ptr<Inode>& inode) {
  ++inode->open_files;
  return {inode.get(), [inode](Inode* /*same*/) {
            --inode->open_files;
            notify_if_deleted(*inode);
          }};
}

void notify_if_deleted(Inode& inode) {
  if (inode.links != 0 || inode.open_files != 0) return;
  notify_inode(inode, IN_DELETE_SELF);
  while (!inode.watches.empty())
    inode.watches.back()->instance->remove_watch(inode.watches.back()->number);
}

}  // namespace rejoin::sim::real
