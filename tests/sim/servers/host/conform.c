// What Linux answers, in lines: run by the real kernel and as a guest it prints the same. Nothing
// in them depends on time, ids or the machine.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/ipc.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/select.h>
#include <sys/sendfile.h>
#include <sys/shm.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static const char* area = "";
// What a call returned, and its errno if it failed.
static long say(const char* what, long result) {
  int error = errno;
  printf("%s: %s = %ld%s%s\n", area, what, result < 0 ? -1 : result, result < 0 ? " " : "",
         result < 0 ? strerrorname_np(error) : "");
  return result;
}
#define SAY(call) say(#call, (long)(call))
static void text(const char* what, const char* value) {
  printf("%s: %s is `%s`\n", area, what, value);
}

// ---- Files ---------------------------------------------------------------------------------

static void files(void) {
  area = "files";
  char buffer[64] = {0};
  struct stat about;
  SAY(open("absent", O_RDONLY));
  int file = open("a", O_CREAT | O_RDWR | O_EXCL, 0644);
  SAY(file >= 0);
  SAY(open("a", O_CREAT | O_RDWR | O_EXCL, 0644));
  SAY(write(file, "hello world", 11));
  SAY(lseek(file, 0, SEEK_CUR));
  SAY(pread(file, buffer, 5, 6));
  text("pread", buffer);
  SAY(pwrite(file, "W", 1, 6));
  SAY(lseek(file, 0, SEEK_SET));
  memset(buffer, 0, sizeof buffer);
  SAY(read(file, buffer, sizeof buffer));
  text("read", buffer);
  SAY(read(file, buffer, sizeof buffer));
  int twin = dup(file);
  SAY(lseek(file, 3, SEEK_SET));
  SAY(lseek(twin, 0, SEEK_CUR));
  int appends = open("a", O_WRONLY | O_APPEND);
  SAY(write(appends, "!", 1));
  SAY(read(appends, buffer, 1));
  SAY(write(open("a", O_RDONLY), "x", 1));
  SAY(fstat(file, &about));
  SAY(about.st_size);
  SAY(S_ISREG(about.st_mode));
  SAY(about.st_mode & 0777);
  SAY(ftruncate(file, 4));
  SAY(ftruncate(file, 8));
  SAY(pread(file, buffer, 64, 0));
  SAY(buffer[7]);
  SAY(posix_fallocate(file, 0, 100));
  SAY(stat("a", &about));
  SAY(about.st_size);
  struct iovec parts[2] = {{"one", 3}, {"two", 3}};
  SAY(pwritev(file, parts, 2, 0));
  memset(buffer, 0, sizeof buffer);
  SAY(pread(file, buffer, 6, 0));
  text("pwritev", buffer);
  char* memory = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  memory[0] = 'O';
  SAY(pread(file, buffer, 1, 0));
  text("written through memory", buffer);
  SAY(pwrite(file, "N", 1, 1));
  SAY(memory[1]);
  SAY(msync(memory, 4096, MS_SYNC));
  SAY(fsync(file));
  SAY(unlink("a"));
  SAY(fstat(file, &about));
  SAY(about.st_nlink);
  SAY(pread(file, buffer, 1, 0));
  SAY(close(file));
  SAY(close(file));
  SAY(lseek(file, 0, SEEK_SET));
}

static void locks(void) {
  area = "locks";
  int status = 0;
  int file = open("locked", O_CREAT | O_RDWR, 0644);
  int twin = open("locked", O_RDWR);
  SAY(flock(file, LOCK_SH));
  SAY(flock(twin, LOCK_SH));
  SAY(flock(twin, LOCK_EX | LOCK_NB));
  SAY(close(file));
  SAY(flock(twin, LOCK_EX | LOCK_NB));
  struct flock part = {.l_type = F_WRLCK, .l_whence = SEEK_SET, .l_start = 10, .l_len = 10};
  SAY(fcntl(twin, F_SETLK, &part));
  int ends[2];
  SAY(pipe(ends));
  pid_t child = fork();
  if (child == 0) {
    file = open("locked", O_RDWR);
    SAY(flock(file, LOCK_SH | LOCK_NB));
    SAY(fcntl(file, F_SETLK, &part));
    struct flock other = {.l_type = F_RDLCK, .l_whence = SEEK_SET};
    SAY(fcntl(file, F_GETLK, &other));
    SAY(other.l_type == F_WRLCK && other.l_pid == getppid());
    SAY(other.l_start);
    SAY(other.l_len);
    other = (struct flock){.l_type = F_WRLCK, .l_whence = SEEK_SET, .l_start = 0, .l_len = 10};
    SAY(fcntl(file, F_SETLK, &other));
    other.l_start = 15;
    other.l_len = 1;
    if (write(ends[1], "x", 1) != 1) _exit(1);
    _exit(fcntl(file, F_SETLKW, &other) == 0 ? 0 : 1);
  }
  char byte;
  SAY(read(ends[0], &byte, 1));
  part.l_type = F_UNLCK;
  part.l_start = 12;
  part.l_len = 0;
  SAY(fcntl(twin, F_SETLK, &part));
  SAY(waitpid(child, &status, 0) == child);
  SAY(WEXITSTATUS(status));
  SAY(close(twin));
  twin = open("locked", O_RDONLY);
  part = (struct flock){.l_type = F_WRLCK, .l_whence = SEEK_SET};
  SAY(fcntl(twin, F_SETLK, &part));
  SAY(unlink("locked"));
  SAY(close(twin));
}

static void names(void) {
  area = "names";
  char buffer[64] = {0};
  struct stat about;
  SAY(mkdir("d", 0755));
  SAY(mkdir("d", 0755));
  SAY(mkdir("no/such", 0755));
  SAY(close(open("d/x", O_CREAT | O_WRONLY, 0600)));
  SAY(rmdir("d"));
  SAY(unlink("d"));
  SAY(open("d", O_WRONLY));
  SAY(open("d/x/y", O_RDONLY));
  SAY(open("d/x", O_RDONLY | O_DIRECTORY));
  SAY(symlink("d/x", "s"));
  SAY(readlink("s", buffer, sizeof buffer));
  text("readlink", buffer);
  SAY(readlink("d/x", buffer, sizeof buffer));
  SAY(lstat("s", &about) == 0 && S_ISLNK(about.st_mode));
  SAY(stat("s", &about) == 0 && S_ISREG(about.st_mode));
  SAY(open("s", O_RDONLY | O_NOFOLLOW));
  SAY(symlink("loop", "loop"));
  SAY(open("loop", O_RDONLY));
  SAY(link("d/x", "h"));
  SAY(stat("h", &about));
  SAY(about.st_nlink);
  SAY(rename("h", "d/y"));
  SAY(access("h", F_OK));
  SAY(access("d/y", W_OK));
  SAY(access("d/y", X_OK));
  SAY(rename("absent", "b"));
  SAY(mkdir("e", 0755));
  SAY(rename("e", "d"));
  SAY(rename("d", "d/inside"));
  SAY(rename("d/x", "e"));
  SAY(renameat2(AT_FDCWD, "d/x", AT_FDCWD, "d/y", RENAME_NOREPLACE));
  DIR* folder = opendir("d");
  int count = 0;
  while (readdir(folder)) ++count;
  SAY(count);
  rewinddir(folder);
  SAY(readdir(folder) != 0);
  int at = dirfd(folder);
  SAY(openat(at, "x", O_RDONLY) >= 0);
  SAY(fstatat(at, "absent", &about, 0));
  SAY(unlinkat(at, "x", 0));
  SAY(unlinkat(at, "y", 0));
  SAY(fsync(at));
  closedir(folder);
  SAY(rmdir("d"));
  SAY(chdir("e"));
  SAY(strcmp(strrchr(getcwd(buffer, sizeof buffer), '/'), "/e"));
  SAY(chdir(".."));
  SAY(rmdir("e"));
  struct timeval times[2] = {{1000, 0}, {2000, 0}};
  SAY(close(open("timed", O_CREAT | O_WRONLY, 0600)));
  SAY(utimes("timed", times));
  SAY(stat("timed", &about));
  SAY(about.st_mtime);
  SAY(unlink("timed"));
  SAY(chmod("s", 0600));
  SAY(unlink("s"));
  SAY(unlink("loop"));
}

static void named_pipes(void) {
  area = "named pipes";
  char buffer[64] = {0};
  struct stat about;
  int status = 0;
  SAY(mkfifo("fifo", 0640));
  SAY(mkfifo("fifo", 0640));
  SAY(stat("fifo", &about));
  SAY(S_ISFIFO(about.st_mode));
  SAY(about.st_mode & 0777);
  SAY(open("fifo", O_WRONLY | O_NONBLOCK));
  int early = open("fifo", O_RDONLY | O_NONBLOCK);
  SAY(read(early, buffer, 1));
  struct pollfd ready = {early, POLLIN, 0};
  SAY(poll(&ready, 1, 0));
  SAY(close(early));
  pid_t child = fork();
  if (child == 0) {
    int out = open("fifo", O_WRONLY);
    _exit(write(out, "through a name", 14) == 14 ? 0 : 1);
  }
  int in = open("fifo", O_RDONLY);
  SAY(read(in, buffer, sizeof buffer));
  text("read", buffer);
  SAY(read(in, buffer, 1));
  SAY(waitpid(child, &status, 0) == child);
  SAY(WEXITSTATUS(status));
  int both = open("fifo", O_RDWR);
  SAY(write(both, "own", 3));
  SAY(ioctl(both, FIONREAD, &status));
  SAY(status);
  SAY(read(both, buffer, 3));
  SAY(unlink("fifo"));
}

// ---- Pipes and waiting ---------------------------------------------------------------------

static void pipes(void) {
  area = "pipes";
  int ends[2];
  char buffer[70000];
  memset(buffer, 'x', sizeof buffer);
  SAY(pipe2(ends, O_NONBLOCK));
  SAY(read(ends[0], buffer, 1));
  SAY(write(ends[1], buffer, sizeof buffer));
  SAY(write(ends[1], buffer, 1));
  struct pollfd both[3] = {{ends[0], POLLIN, 0}, {ends[1], POLLOUT, 0}, {999, POLLIN, 0}};
  SAY(poll(both, 3, 0));
  SAY(both[0].revents);
  SAY(both[1].revents);
  SAY(both[2].revents);
  SAY(lseek(ends[0], 0, SEEK_SET));
  SAY(read(ends[0], buffer, sizeof buffer));
  SAY(close(ends[1]));
  SAY(read(ends[0], buffer, 1));
  SAY(poll(both, 1, 0));
  SAY(both[0].revents);
  SAY(pipe(ends));
  SAY(close(ends[0]));
  signal(SIGPIPE, SIG_IGN);
  SAY(write(ends[1], "x", 1));
  pid_t child = fork();
  if (child == 0) {
    signal(SIGPIPE, SIG_DFL);
    _exit(write(ends[1], "x", 1) < 0);
  }
  int status = 0;
  SAY(waitpid(child, &status, 0) == child);
  SAY(WIFSIGNALED(status) ? WTERMSIG(status) : -1);
  both[0].fd = ends[1];
  both[0].events = POLLOUT;
  SAY(poll(both, 1, 0));
  SAY((both[0].revents & POLLERR) != 0);
  SAY(close(ends[1]));

  SAY(pipe(ends));
  child = fork();
  if (child == 0) {
    long sum = 0;
    close(ends[1]);
    for (long size; (size = read(ends[0], buffer, 1000)) > 0;) sum += size;
    _exit(sum == 3 * sizeof buffer ? 0 : 1);
  }
  struct iovec thrice[3] = {
      {buffer, sizeof buffer}, {buffer, sizeof buffer}, {buffer, sizeof buffer}};
  SAY(writev(ends[1], thrice, 3));
  SAY(close(ends[1]));
  SAY(waitpid(child, &status, 0) == child);
  SAY(WEXITSTATUS(status));

  area = "epoll";
  int epoll = epoll_create1(0);
  SAY(pipe(ends));
  struct epoll_event event = {.events = EPOLLIN, .data.u64 = 7};
  struct epoll_event got[4];
  SAY(epoll_ctl(epoll, EPOLL_CTL_ADD, ends[0], &event));
  SAY(epoll_ctl(epoll, EPOLL_CTL_ADD, ends[0], &event));
  SAY(epoll_ctl(epoll, EPOLL_CTL_MOD, ends[1], &event));
  SAY(epoll_wait(epoll, got, 4, 0));
  SAY(write(ends[1], "ab", 2));
  SAY(epoll_wait(epoll, got, 4, -1));
  SAY(got[0].data.u64);
  SAY(epoll_wait(epoll, got, 4, 0));
  event.events = EPOLLIN | EPOLLET;
  SAY(epoll_ctl(epoll, EPOLL_CTL_MOD, ends[0], &event));
  SAY(epoll_wait(epoll, got, 4, 0));
  SAY(epoll_wait(epoll, got, 4, 0));
  SAY(write(ends[1], "c", 1));
  SAY(epoll_wait(epoll, got, 4, 0));
  event.events = EPOLLIN | EPOLLONESHOT;
  SAY(epoll_ctl(epoll, EPOLL_CTL_MOD, ends[0], &event));
  SAY(epoll_wait(epoll, got, 4, 0));
  SAY(write(ends[1], "d", 1));
  SAY(epoll_wait(epoll, got, 4, 0));
  SAY(epoll_ctl(epoll, EPOLL_CTL_DEL, ends[0], 0));
  SAY(epoll_ctl(epoll, EPOLL_CTL_DEL, ends[0], 0));
  SAY(epoll_wait(epoll, got, 4, 20));
  int file = open("plain", O_CREAT | O_RDWR, 0600);
  SAY(epoll_ctl(epoll, EPOLL_CTL_ADD, file, &event));
  fd_set reads;
  FD_ZERO(&reads);
  FD_SET(ends[0], &reads);
  FD_SET(file, &reads);
  struct timeval none = {0, 0};
  SAY(select(file + 1, &reads, 0, 0, &none));

  area = "events";
  unsigned long long count = 0;
  int counter = eventfd(3, EFD_NONBLOCK);
  SAY(read(counter, &count, 8));
  SAY(count);
  SAY(read(counter, &count, 8));
  SAY(read(counter, &count, 4));
  SAY(eventfd_write(counter, 5));
  counter = eventfd(2, EFD_SEMAPHORE);
  SAY(read(counter, &count, 8));
  SAY(count);
  int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  struct itimerspec soon = {{0, 0}, {0, 5000000}};
  SAY(timerfd_settime(timer, 0, &soon, 0));
  SAY(read(timer, &count, 8));
  SAY(count);
}

// ---- Sockets -------------------------------------------------------------------------------

static struct sockaddr_in local(int port) {
  struct sockaddr_in out = {.sin_family = AF_INET, .sin_port = htons(port)};
  out.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  return out;
}

static void streams(void) {
  area = "streams";
  char buffer[64] = {0};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in at = local(0);
  socklen_t size = sizeof at;
  SAY(accept(listener, 0, 0));
  SAY(bind(listener, (struct sockaddr*)&at, sizeof at));
  SAY(listen(listener, 5));
  SAY(getsockname(listener, (struct sockaddr*)&at, &size));
  SAY(at.sin_port != 0);
  int other = socket(AF_INET, SOCK_STREAM, 0);
  SAY(send(other, "x", 1, MSG_NOSIGNAL));
  SAY(getpeername(other, (struct sockaddr*)&at, &size));
  SAY(bind(other, (struct sockaddr*)&at, sizeof at));
  SAY(close(other));
  int client = socket(AF_INET, SOCK_STREAM, 0);
  SAY(connect(client, (struct sockaddr*)&at, sizeof at));
  SAY(connect(client, (struct sockaddr*)&at, sizeof at));
  int server = accept(listener, 0, 0);
  SAY(server >= 0);
  SAY(send(client, "hello", 5, 0));
  SAY(recv(server, buffer, 3, MSG_PEEK));
  SAY(recv(server, buffer, 5, MSG_WAITALL));
  text("recv", buffer);
  SAY(recv(server, buffer, 1, MSG_DONTWAIT));
  SAY(shutdown(client, SHUT_WR));
  SAY(recv(server, buffer, 1, 0));
  SAY(send(server, "back", 4, 0));
  SAY(recv(client, buffer, 4, MSG_WAITALL));
  SAY(send(client, "x", 1, MSG_NOSIGNAL));
  SAY(close(server));
  SAY(recv(client, buffer, 1, 0));
  SAY(close(client));
  client = socket(AF_INET, SOCK_STREAM, 0);
  SAY(connect(client, (struct sockaddr*)&at, sizeof at));
  server = accept(listener, 0, 0);
  SAY(send(client, "unread", 6, 0));
  struct pollfd ready = {server, POLLIN, 0};
  SAY(poll(&ready, 1, -1));
  SAY(close(server));
  SAY(recv(client, buffer, 1, 0));
  SAY(close(client));
  SAY(close(listener));
  client = socket(AF_INET, SOCK_STREAM, 0);
  SAY(connect(client, (struct sockaddr*)&at, sizeof at));
  SAY(close(client));
  SAY(shutdown(socket(AF_INET, SOCK_STREAM, 0), SHUT_WR));
  SAY(setsockopt(0, SOL_SOCKET, SO_REUSEADDR, &size, sizeof size));

  area = "socket options";
  client = socket(AF_INET, SOCK_STREAM, 0);
  int value = 1;
  size = sizeof value;
  SAY(getsockopt(client, SOL_SOCKET, SO_REUSEADDR, &value, &size));
  SAY(value);
  value = 1;
  SAY(setsockopt(client, SOL_SOCKET, SO_REUSEADDR, &value, sizeof value));
  SAY(getsockopt(client, SOL_SOCKET, SO_REUSEADDR, &value, &size));
  SAY(value);
  SAY(close(client));
  client = socket(AF_INET, SOCK_DGRAM, 0);
  struct timeval shortly = {0, 20000};
  SAY(setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &shortly, sizeof shortly));
  SAY(recv(client, buffer, 1, 0));
  SAY(close(client));

  area = "shared ports";
  at = local(0);
  size = sizeof at;
  int both[2] = {socket(AF_INET, SOCK_STREAM, 0), socket(AF_INET, SOCK_STREAM, 0)};
  value = 1;
  SAY(setsockopt(both[0], SOL_SOCKET, SO_REUSEPORT, &value, sizeof value));
  SAY(bind(both[0], (struct sockaddr*)&at, sizeof at));
  SAY(listen(both[0], 5));
  SAY(getsockname(both[0], (struct sockaddr*)&at, &size));
  SAY(bind(both[1], (struct sockaddr*)&at, sizeof at));
  SAY(setsockopt(both[1], SOL_SOCKET, SO_REUSEPORT, &value, sizeof value));
  SAY(bind(both[1], (struct sockaddr*)&at, sizeof at));
  SAY(listen(both[1], 5));
  client = socket(AF_INET, SOCK_STREAM, 0);
  SAY(connect(client, (struct sockaddr*)&at, sizeof at));
  struct pollfd called[2] = {{both[0], POLLIN, 0}, {both[1], POLLIN, 0}};
  SAY(poll(called, 2, -1));
  SAY(close(both[0]));
  SAY(close(both[1]));

  area = "files to sockets";
  int ends[2];
  int file = open("sent", O_CREAT | O_RDWR, 0600);
  SAY(write(file, "0123456789", 10));
  SAY(socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
  off_t from = 3;
  SAY(sendfile(ends[0], file, &from, 4));
  SAY(from);
  SAY(lseek(file, 5, SEEK_SET));
  SAY(sendfile(ends[0], file, 0, 100));
  SAY(lseek(file, 0, SEEK_CUR));
  SAY(sendfile(ends[0], file, 0, 100));
  memset(buffer, 0, sizeof buffer);
  SAY(recv(ends[1], buffer, sizeof buffer, 0));
  text("sent", buffer);
  close(ends[0]);
  close(ends[1]);

  area = "IPv6";
  struct sockaddr_in6 six = {.sin6_family = AF_INET6};
  size = sizeof six;
  int four = socket(AF_INET, SOCK_STREAM, 0);
  at = local(0);
  at.sin_addr.s_addr = 0;
  SAY(bind(four, (struct sockaddr*)&at, sizeof at));
  SAY(listen(four, 5));
  SAY(getsockname(four, (struct sockaddr*)&at, &size));
  six.sin6_port = at.sin_port;
  listener = socket(AF_INET6, SOCK_STREAM, 0);
  SAY(bind(listener, (struct sockaddr*)&six, sizeof six));
  SAY(setsockopt(listener, IPPROTO_IPV6, IPV6_V6ONLY, &value, sizeof value));
  SAY(bind(listener, (struct sockaddr*)&six, sizeof six));
  SAY(listen(listener, 5));
  six.sin6_addr = in6addr_loopback;
  client = socket(AF_INET6, SOCK_STREAM, 0);
  SAY(connect(client, (struct sockaddr*)&six, sizeof six));
  SAY(accept(listener, 0, 0) >= 0);
  SAY(close(listener));
  client = socket(AF_INET6, SOCK_STREAM, 0);
  SAY(connect(client, (struct sockaddr*)&six, sizeof six));
  SAY(close(four));
  listener = socket(AF_INET6, SOCK_STREAM, 0);
  six.sin6_addr = in6addr_any;
  six.sin6_port = 0;
  SAY(bind(listener, (struct sockaddr*)&six, sizeof six));
  SAY(listen(listener, 5));
  size = sizeof six;
  SAY(getsockname(listener, (struct sockaddr*)&six, &size));
  at = local(ntohs(six.sin6_port));
  client = socket(AF_INET, SOCK_STREAM, 0);
  SAY(connect(client, (struct sockaddr*)&at, sizeof at));
  SAY(accept(listener, (struct sockaddr*)&six, &size) >= 0);
  text("peer by IPv4", inet_ntop(AF_INET6, &six.sin6_addr, buffer, sizeof buffer));
  SAY(close(listener));
  six = (struct sockaddr_in6){.sin6_family = AF_INET6, .sin6_addr = IN6ADDR_LOOPBACK_INIT};
  size = sizeof six;
  listener = socket(AF_INET6, SOCK_STREAM, 0);
  SAY(bind(listener, (struct sockaddr*)&six, sizeof six));
  SAY(listen(listener, 5));
  SAY(getsockname(listener, (struct sockaddr*)&six, &size));
  client = socket(AF_INET6, SOCK_STREAM, 0);
  SAY(connect(client, (struct sockaddr*)&six, sizeof six));
  SAY(getpeername(client, (struct sockaddr*)&six, &size));
  text("peer", inet_ntop(AF_INET6, &six.sin6_addr, buffer, sizeof buffer));

  area = "datagrams";
  int first = socket(AF_INET, SOCK_DGRAM, 0);
  int second = socket(AF_INET, SOCK_DGRAM, 0);
  at = local(0);
  size = sizeof at;
  SAY(send(first, "x", 1, 0));
  SAY(bind(second, (struct sockaddr*)&at, sizeof at));
  SAY(getsockname(second, (struct sockaddr*)&at, &size));
  SAY(sendto(first, "one", 3, 0, (struct sockaddr*)&at, sizeof at));
  SAY(sendto(first, "two", 3, 0, (struct sockaddr*)&at, sizeof at));
  memset(buffer, 0, sizeof buffer);
  SAY(recv(second, buffer, 2, 0));
  text("cut short", buffer);
  SAY(recvfrom(second, buffer, 64, 0, (struct sockaddr*)&at, &size));
  SAY(ntohl(at.sin_addr.s_addr) == INADDR_LOOPBACK);
  struct sockaddr_in there = at;
  size = sizeof at;
  SAY(getsockname(second, (struct sockaddr*)&at, &size));
  SAY(sendto(first, "four", 4, 0, (struct sockaddr*)&at, sizeof at));
  SAY(sendto(first, "fives", 5, 0, (struct sockaddr*)&at, sizeof at));
  struct iovec rooms[3] = {{buffer, 20}, {buffer + 20, 20}, {buffer + 40, 20}};
  struct mmsghdr several[3] = {{.msg_hdr = {.msg_iov = &rooms[0], .msg_iovlen = 1}},
                               {.msg_hdr = {.msg_iov = &rooms[1], .msg_iovlen = 1}},
                               {.msg_hdr = {.msg_iov = &rooms[2], .msg_iovlen = 1}}};
  SAY(recvmmsg(second, several, 3, MSG_WAITFORONE, 0));
  SAY(several[0].msg_len);
  SAY(several[1].msg_len);
  at = there;
  SAY(connect(first, (struct sockaddr*)&at, sizeof at));
  SAY(getsockname(first, (struct sockaddr*)&at, &size));
  SAY(ntohl(at.sin_addr.s_addr) == INADDR_LOOPBACK);
  SAY(recv(second, buffer, 64, MSG_DONTWAIT));

  area = "names of hosts";
  struct addrinfo wanted = {.ai_flags = AI_PASSIVE, .ai_socktype = SOCK_STREAM};
  struct addrinfo* found = 0;
  SAY(getaddrinfo(0, "80", &wanted, &found));
  for (struct addrinfo* each = found; each; each = each->ai_next) SAY(each->ai_family);
  struct sockaddr nobody = {.sa_family = AF_UNSPEC};
  SAY(connect(first, &nobody, sizeof nobody));
  SAY(send(first, "x", 1, 0));

  area = "Unix sockets";
  int pair[2];
  SAY(socketpair(AF_UNIX, SOCK_STREAM, 0, pair));
  int handed = open("plain", O_RDWR);
  SAY(pwrite(handed, "handed", 6, 0));
  char control[CMSG_SPACE(sizeof handed)] = {0};
  struct iovec part = {"f", 1};
  struct msghdr message = {
      .msg_iov = &part, .msg_iovlen = 1, .msg_control = control, .msg_controllen = sizeof control};
  struct cmsghdr* head = CMSG_FIRSTHDR(&message);
  head->cmsg_level = SOL_SOCKET;
  head->cmsg_type = SCM_RIGHTS;
  head->cmsg_len = CMSG_LEN(sizeof handed);
  memcpy(CMSG_DATA(head), &handed, sizeof handed);
  SAY(sendmsg(pair[0], &message, 0));
  close(handed);
  part.iov_base = buffer;
  SAY(recvmsg(pair[1], &message, 0));
  memcpy(&handed, CMSG_DATA(CMSG_FIRSTHDR(&message)), sizeof handed);
  memset(buffer, 0, sizeof buffer);
  SAY(pread(handed, buffer, 6, 0));
  text("the file that came", buffer);
  for (int type = SOCK_DGRAM; type <= SOCK_SEQPACKET; type += SOCK_SEQPACKET - SOCK_DGRAM) {
    SAY(socketpair(AF_UNIX, type, 0, pair));
    SAY(send(pair[0], "one", 3, 0));
    SAY(send(pair[0], "three", 5, 0));
    SAY(recv(pair[1], buffer, 2, 0));
    SAY(recv(pair[1], buffer, sizeof buffer, 0));
    SAY(recv(pair[1], buffer, 1, MSG_DONTWAIT));
    SAY(close(pair[0]));
    SAY(send(pair[1], "x", 1, 0));
    SAY(close(pair[1]));
  }
  struct sockaddr_un named = {.sun_family = AF_UNIX, .sun_path = "packets"};
  first = socket(AF_UNIX, SOCK_DGRAM, 0);
  second = socket(AF_UNIX, SOCK_DGRAM, 0);
  SAY(sendto(second, "x", 1, 0, (struct sockaddr*)&named, sizeof named));
  SAY(bind(first, (struct sockaddr*)&named, sizeof named));
  SAY(sendto(second, "x", 1, 0, (struct sockaddr*)&named, sizeof named));
  SAY(recv(first, buffer, sizeof buffer, 0));
  SAY(send(second, "x", 1, 0));
  SAY(connect(second, (struct sockaddr*)&named, sizeof named));
  SAY(send(second, "yy", 2, 0));
  SAY(recv(first, buffer, sizeof buffer, 0));
  struct sockaddr_un path = {.sun_family = AF_UNIX, .sun_path = "socket"};
  listener = socket(AF_UNIX, SOCK_STREAM, 0);
  client = socket(AF_UNIX, SOCK_STREAM, 0);
  SAY(connect(client, (struct sockaddr*)&path, sizeof path));
  SAY(bind(listener, (struct sockaddr*)&path, sizeof path));
  SAY(bind(socket(AF_UNIX, SOCK_STREAM, 0), (struct sockaddr*)&path, sizeof path));
  SAY(listen(listener, 1));
  SAY(connect(client, (struct sockaddr*)&path, sizeof path));
  SAY(accept(listener, 0, 0) >= 0);
  SAY(unlink("socket"));
}

static void interfaces(void) {
  area = "interfaces";
  char name[IF_NAMESIZE] = {0};
  char buffer[64] = {0};
  struct ifaddrs* all = 0;
  SAY(if_nametoindex("lo"));
  SAY(if_nametoindex("absent"));
  text("the first", if_indextoname(1, name));
  SAY(getifaddrs(&all));
  for (struct ifaddrs* each = all; each; each = each->ifa_next) {
    if (strcmp(each->ifa_name, "lo") != 0 || each->ifa_addr->sa_family != AF_INET) continue;
    SAY((each->ifa_flags & IFF_LOOPBACK) != 0);
    struct sockaddr_in* at = (struct sockaddr_in*)each->ifa_addr;
    text("address", inet_ntop(AF_INET, &at->sin_addr, buffer, sizeof buffer));
    at = (struct sockaddr_in*)each->ifa_netmask;
    text("mask", inet_ntop(AF_INET, &at->sin_addr, buffer, sizeof buffer));
  }
  freeifaddrs(all);
}

// ---- Threads, signals, processes -----------------------------------------------------------

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static int turns = 0;

static void* take_turns(void* number) {
  for (int n = 0; n < 100; ++n) {
    pthread_mutex_lock(&mutex);
    while (turns % 4 != (long)number) pthread_cond_wait(&changed, &mutex);
    ++turns;
    pthread_cond_broadcast(&changed);
    pthread_mutex_unlock(&mutex);
  }
  return number;
}

// Each opens what another may just have closed.
static void* open_often(void* nothing) {
  (void)nothing;
  long mistakes = 0;
  for (int n = 0; n < 300; ++n) {
    char head[4] = "";
    int file = open("/bin/sh", O_RDONLY);
    if (pread(file, head, 4, 0) != 4 || memcmp(head, "\177ELF", 4) != 0) ++mistakes;
    close(file);
  }
  return (void*)mistakes;
}

static void threads(void) {
  area = "threads";
  pthread_t all[4];
  for (long n = 0; n < 4; ++n) pthread_create(&all[n], 0, take_turns, (void*)n);
  for (int n = 0; n < 4; ++n) {
    void* result = 0;
    pthread_join(all[n], &result);
    SAY((long)result);
  }
  SAY(turns);
  for (int n = 0; n < 4; ++n) pthread_create(&all[n], 0, open_often, 0);
  for (int n = 0; n < 4; ++n) {
    void* mistakes = 0;
    pthread_join(all[n], &mistakes);
    SAY((long)mistakes);
  }
  struct timespec soon;
  clock_gettime(CLOCK_REALTIME, &soon);
  soon.tv_nsec += 10000000;
  if (soon.tv_nsec >= 1000000000) ++soon.tv_sec, soon.tv_nsec -= 1000000000;
  pthread_mutex_lock(&mutex);
  SAY(pthread_cond_timedwait(&changed, &mutex, &soon) == ETIMEDOUT);
  pthread_mutex_unlock(&mutex);
}

static volatile sig_atomic_t signals = 0;
static void count_signal(int number) {
  (void)number;
  ++signals;
}

static void handle(int number, int flags) {
  struct sigaction action = {.sa_handler = count_signal, .sa_flags = flags};
  sigaction(number, &action, 0);
}

static void signalling(void) {
  area = "signals";
  char byte;
  int ends[2];
  SAY(pipe(ends));
  handle(SIGALRM, 0);
  struct itimerval soon = {{0, 0}, {0, 10000}};
  SAY(setitimer(ITIMER_REAL, &soon, 0));
  SAY(read(ends[0], &byte, 1));
  SAY(signals);
  SAY(setitimer(ITIMER_REAL, &soon, 0));
  struct timespec long_time = {5, 0};
  SAY(nanosleep(&long_time, &long_time));
  SAY(long_time.tv_sec);
  handle(SIGALRM, SA_RESTART);
  SAY(setitimer(ITIMER_REAL, &soon, 0));
  SAY(poll(0, 0, 1000));
  handle(SIGUSR1, 0);
  SAY(kill(getpid(), SIGUSR1));
  SAY(signals);
  sigset_t usr, old;
  sigemptyset(&usr);
  sigaddset(&usr, SIGUSR1);
  SAY(sigprocmask(SIG_BLOCK, &usr, &old));
  SAY(raise(SIGUSR1));
  SAY(signals);
  SAY(sigsuspend(&old));
  SAY(signals);
  SAY(raise(SIGUSR1));
  SAY(sigtimedwait(&usr, 0, &long_time));
  struct timespec short_time = {0, 1000000};
  SAY(sigtimedwait(&usr, 0, &short_time));
  SAY(sigprocmask(SIG_SETMASK, &old, 0));
  SAY(signals);
  SAY(kill(99999999, 0));

  area = "signals as files";
  struct signalfd_siginfo about;
  SAY(sigprocmask(SIG_BLOCK, &usr, &old));
  int file = signalfd(-1, &usr, SFD_NONBLOCK);
  SAY(read(file, &about, sizeof about));
  int epoll = epoll_create1(0);
  struct epoll_event event = {.events = EPOLLIN};
  SAY(epoll_ctl(epoll, EPOLL_CTL_ADD, file, &event));
  SAY(epoll_wait(epoll, &event, 1, 0));
  SAY(kill(getpid(), SIGUSR1));
  SAY(epoll_wait(epoll, &event, 1, -1));
  SAY(read(file, &about, sizeof about));
  SAY(about.ssi_signo);
  SAY(read(file, &about, sizeof about));
  SAY(close(file));
  SAY(sigprocmask(SIG_SETMASK, &old, 0));
  SAY(signals);
  handle(SIGIO, 0);
  SAY(fcntl(ends[0], F_SETOWN, getpid()));
  SAY(fcntl(ends[0], F_SETFL, O_ASYNC));
  signals = 0;
  SAY(write(ends[1], "x", 1));
  SAY(signals);
}

static volatile int called = 0;
static void call_back(union sigval value) {
  called = value.sival_int;
}

static void timers(void) {
  area = "timers";
  timer_t timer;
  struct sigevent event = {.sigev_notify = SIGEV_THREAD, .sigev_notify_function = call_back};
  event.sigev_value.sival_int = 42;
  struct itimerspec soon = {{0, 0}, {0, 5000000}};
  struct timespec moment = {0, 1000000};
  SAY(timer_create(CLOCK_MONOTONIC, &event, &timer));
  SAY(timer_settime(timer, 0, &soon, 0));
  while (!called) nanosleep(&moment, 0);
  SAY(called);
  SAY(timer_gettime(timer, &soon));
  SAY(soon.it_value.tv_nsec);
  SAY(timer_getoverrun(timer));
  SAY(timer_delete(timer));
  sigset_t usr;
  siginfo_t about;
  sigemptyset(&usr);
  sigaddset(&usr, SIGUSR2);
  SAY(sigprocmask(SIG_BLOCK, &usr, 0));
  SAY(sigqueue(getpid(), SIGUSR2, (union sigval){.sival_int = 7}));
  SAY(sigwaitinfo(&usr, &about));
  SAY(about.si_value.sival_int);
  SAY(about.si_code == SI_QUEUE);
  SAY(about.si_pid == getpid());
  SAY(raise(SIGUSR2));
  SAY(sigwaitinfo(&usr, &about));
  SAY(about.si_pid == getpid());
}

static void shared_memory(void) {
  area = "shared memory";
  int status = 0;
  struct shmid_ds about;
  int number = shmget(IPC_PRIVATE, 10000, IPC_CREAT | 0600);
  SAY(number >= 0);
  char* memory = shmat(number, 0, 0);
  SAY(memory[9999]);
  pid_t child = fork();
  if (child == 0) {
    memory[0] = 'c';
    _exit(0);
  }
  SAY(waitpid(child, &status, 0) == child);
  SAY(memory[0]);
  SAY(shmctl(number, IPC_STAT, &about));
  SAY(about.shm_nattch);
  SAY(about.shm_segsz);
  SAY(shmctl(number, IPC_RMID, 0));
  SAY(shmdt(memory));
  SAY(shmctl(number, IPC_STAT, &about));
  SAY(shmat(number, 0, 0) == (void*)-1);
}

static void* wait_long(void* ready) {
  char byte = 0;
  if (write(*(int*)ready, &byte, 1) == 1) pause();
  return 0;
}

static void limits(void) {
  area = "limits";
  struct rlimit old, limit;
  SAY(getrlimit(RLIMIT_NOFILE, &old));
  limit = (struct rlimit){20, 100};
  SAY(setrlimit(RLIMIT_NOFILE, &limit));
  SAY(getrlimit(RLIMIT_NOFILE, &limit));
  SAY(limit.rlim_cur);
  SAY(fcntl(0, F_DUPFD, 20));
  int last = 0;
  while ((last = dup(0)) >= 0) continue;
  SAY(last);
  limit.rlim_cur = 101;
  SAY(setrlimit(RLIMIT_NOFILE, &limit));
}

static void processes(void) {
  area = "processes";
  int status = 0;
  int ends[2];
  char buffer[64] = {0};
  SAY(waitpid(-1, &status, 0));
  pid_t child = fork();
  if (child == 0) _exit(7);
  SAY(waitpid(child, &status, 0) == child);
  SAY(WEXITSTATUS(status));
  child = fork();
  if (child == 0) {
    pause();
    _exit(0);
  }
  SAY(waitpid(child, &status, WNOHANG));
  SAY(kill(child, SIGCONT));
  SAY(kill(child, SIGTERM));
  SAY(waitpid(child, &status, 0) == child);
  SAY(WIFSIGNALED(status) ? WTERMSIG(status) : -1);
  SAY(pipe(ends));
  child = fork();
  if (child == 0) {
    dup2(ends[1], 1);
    execl("/proc/self/exe", "again", "echo", "from the other", (char*)0);
    _exit(1);
  }
  close(ends[1]);
  SAY(read(ends[0], buffer, sizeof buffer));
  text("the other program", buffer);
  SAY(read(ends[0], buffer, 1));
  SAY(waitpid(child, &status, 0) == child);
  SAY(WEXITSTATUS(status));
  for (int how = 0; how < 3; ++how) {
    SAY(pipe(ends));
    child = fork();
    if (child == 0) {
      pthread_t other;
      pthread_create(&other, 0, wait_long, &ends[1]);
      if (read(ends[0], buffer, 1) != 1) _exit(1);
      if (how == 0) exit(5);
      if (how == 1) abort();
      kill(getpid(), SIGTERM);
      pause();
    }
    SAY(waitpid(child, &status, 0) == child);
    SAY(WIFSIGNALED(status) ? 100 + WTERMSIG(status) : WEXITSTATUS(status));
  }
  SAY(execl("absent", "absent", (char*)0));
  SAY(execl("plain", "plain", (char*)0));
  FILE* shell = popen("echo $((6 * 7)); exit 3", "r");
  SAY(fgets(buffer, sizeof buffer, shell) != 0);
  buffer[strcspn(buffer, "\n")] = 0;
  text("a shell", buffer);
  SAY(WEXITSTATUS(pclose(shell)));
  handle(SIGCHLD, 0);
  signals = 0;
  child = fork();
  if (child == 0) _exit(0);
  struct timespec long_time = {5, 0};
  while (signals == 0) nanosleep(&long_time, 0);
  SAY(signals);
  SAY(waitpid(child, &status, WNOHANG) == child);
}

// Waits for another thread by looking at memory alone.
static volatile int is_over = 0;
static void* end_soon(void* nothing) {
  struct timespec soon = {0, 1000000};
  nanosleep(&soon, 0);
  is_over = 1;
  return nothing;
}
static int spin(void) {
  pthread_t other;
  pthread_create(&other, 0, end_soon, 0);
  // The counter keeps the loop's state from repeating, so no exact preemption is possible.
  for (volatile long count = 0; !is_over; ++count) {}
  puts("over");
  fflush(stdout);
  return pause();
}

// What once went wrong.
static void* take_nap(void* nothing) {
  struct timespec soon = {0, 2000000};
  nanosleep(&soon, 0);
  return nothing;
}
static void* execute(void* nothing) {
  (void)nothing;
  execl("/proc/self/exe", "again", "echo", "from a thread", (char*)0);
  return 0;
}
static void corners(void) {
  area = "corners";
  char* volatile nowhere = (char*)8;
  char buffer[64] = {0};
  int ends[2];
  struct iovec part = {"xy", 2};
  int file = open("corner", O_CREAT | O_RDWR | O_TRUNC, 0600);
  SAY(pwritev2(file, &part, 1, -1, 0));
  SAY(lseek(file, 0, SEEK_CUR));
  SAY(pwrite(file, "x", 1, -1));
  SAY(write(file, nowhere, 4));
  SAY(lseek(file, 0, SEEK_CUR));
  int appends = open("corner", O_WRONLY | O_APPEND);
  SAY(pwrite(appends, "z", 1, 0));
  SAY(pread(file, buffer, 8, 0));
  text("after it", buffer);
  int epoll = epoll_create1(0);
  int other = epoll_create1(0);
  struct epoll_event event = {.events = EPOLLIN};
  SAY(epoll_ctl(epoll, EPOLL_CTL_ADD, epoll, &event));
  SAY(epoll_ctl(epoll, EPOLL_CTL_ADD, other, &event));
  SAY(epoll_ctl(other, EPOLL_CTL_ADD, epoll, &event));
  signal(SIGPIPE, SIG_IGN);
  SAY(socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
  SAY(close(ends[1]));
  SAY(write(ends[0], "x", 1));
  // Threads of two processes wait at one address.
  pid_t child = fork();
  pthread_t thread;
  pthread_create(&thread, 0, take_nap, 0);
  SAY(pthread_join(thread, 0));
  if (child == 0) _exit(0);
  int status = 0;
  SAY(waitpid(child, &status, 0) == child && status == 0);
  SAY(pipe(ends));
  child = fork();
  if (child == 0) {
    dup2(ends[1], 1);
    pthread_create(&thread, 0, execute, 0);
    pthread_join(thread, 0);
    _exit(1);
  }
  close(ends[1]);
  memset(buffer, 0, sizeof buffer);
  SAY(read(ends[0], buffer, sizeof buffer));
  text("the other program", buffer);
  SAY(waitpid(child, &status, 0) == child && status == 0);
}

int main(int count, char** words) {
  if (count > 1 && strcmp(words[1], "spin") == 0) return spin();
  if (count > 1 && strcmp(words[1], "rest") == 0) return pause();
  if (count > 2 && strcmp(words[1], "calls") == 0) {
    for (int n = atoi(words[2]); n > 0; --n) getppid();
    return pause();
  }
  if (count > 2 && strcmp(words[1], "echo") == 0) return printf("%s", words[2]) < 0;
  setvbuf(stdout, 0, _IOLBF, 0);
  if (count < 2 || chdir(words[1]) != 0) return 1;
  corners();
  files();
  locks();
  names();
  named_pipes();
  pipes();
  streams();
  interfaces();
  threads();
  signalling();
  timers();
  shared_memory();
  processes();
  limits();
  puts("done");
  return 0;
}
