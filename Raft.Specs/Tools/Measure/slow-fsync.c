// slow-fsync MS COMMAND...: becomes the command, and delays each of its fsyncs. See seccomp_unotify(2).
//
// strace can delay calls too, but it also stops a thread at every other call until the thread's first fsync. That slows
// down .NET, whose threads for sockets never fsync, and not Go, whose threads all do.
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

// More than the fsyncs that a node has at a time.
#define HELPERS 8

static void delay_calls(int listener, int ms) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    while (1) {
        struct seccomp_notif call = {0};
        if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) {
            if (errno == ENOENT || errno == EINTR)
                continue;                       // a signal has interrupted the call, which comes again
            _exit(1);
        }
        usleep(ms * 1000);
        struct seccomp_notif_resp go_on = {.id = call.id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
        ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &go_on);
    }
}

int main(int count, char **words) {
    struct sock_filter steps[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 1, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    struct sock_fprog filter = {sizeof steps / sizeof *steps, steps};
    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    int listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &filter);
    if (listener >= 0 && count > 2) {
        for (int i = 0; i < HELPERS; i++) {
            if (fork() == 0)
                delay_calls(listener, atoi(words[1]));
        }
        execvp(words[2], words + 2);
    }
    perror("slow-fsync");
    return 1;
}
