CFLAGS ?= -O2 -g -Wall -Wextra

libstore.so: store.c rejoin_system.h
	$(CC) -std=c11 $(CFLAGS) -fPIC -shared -o $@ store.c

clean:
	rm -f libstore.so

.PHONY: clean
