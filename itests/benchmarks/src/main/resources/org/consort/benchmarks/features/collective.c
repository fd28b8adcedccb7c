/*
 * collective OPERATION BYTES MILLISECONDS
 *
 * Repeats one collective operation of MPI for the given time. Prints the number of operations, the elapsed time, and
 * the processor time of all ranks, as key=value pairs.
 */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

static double nanos(clockid_t clock) {
    struct timespec now;
    clock_gettime(clock, &now);
    return now.tv_sec * 1e9 + now.tv_nsec;
}

static void repeat(const char *operation, int times, double *in, double *out, int count) {
    for (int i = 0; i < times; i++) {
        if (strcmp(operation, "barrier") == 0) {
            MPI_Barrier(MPI_COMM_WORLD);
        } else if (strcmp(operation, "broadcast") == 0) {
            MPI_Bcast(in, count, MPI_DOUBLE, 0, MPI_COMM_WORLD);
        } else if (strcmp(operation, "allReduce") == 0) {
            MPI_Allreduce(in, out, count, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        } else if (strcmp(operation, "allGather") == 0) {
            MPI_Allgather(in, count, MPI_DOUBLE, out, count, MPI_DOUBLE, MPI_COMM_WORLD);
        } else {
            fprintf(stderr, "unknown operation %s\n", operation);
            MPI_Abort(MPI_COMM_WORLD, 2);
        }
    }
}

int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    int rank, ranks;
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &ranks);
    const char *operation = argv[1];
    int count = atoi(argv[2]) / sizeof(double);
    double limit_nanos = 1e6 * atoi(argv[3]);
    double *in = calloc(count + 1, sizeof(double));
    double *out = calloc((size_t) ranks * count + 1, sizeof(double));
    for (int i = 0; i < count; i++) {
        in[i] = i;
    }

    /* The ranks agree on whether to continue only after each batch, because that is a collective operation too. */
    int batch = count > 10000 ? 10 : 100;
    repeat(operation, batch, in, out, count);
    MPI_Barrier(MPI_COMM_WORLD);

    double begin = nanos(CLOCK_MONOTONIC);
    double cpu_begin = nanos(CLOCK_PROCESS_CPUTIME_ID);
    long operations = 0;
    for (int continues = 1; continues; operations += batch) {
        repeat(operation, batch, in, out, count);
        continues = nanos(CLOCK_MONOTONIC) - begin < limit_nanos;
        MPI_Allreduce(MPI_IN_PLACE, &continues, 1, MPI_INT, MPI_MAX, MPI_COMM_WORLD);
    }
    double elapsed = nanos(CLOCK_MONOTONIC) - begin;
    double own_cpu = nanos(CLOCK_PROCESS_CPUTIME_ID) - cpu_begin;

    double cpu;
    MPI_Reduce(&own_cpu, &cpu, 1, MPI_DOUBLE, MPI_SUM, 0, MPI_COMM_WORLD);
    if (rank == 0) {
        printf("operations=%ld nanos=%.0f cpu_nanos=%.0f\n", operations, elapsed, cpu);
    }
    return MPI_Finalize();
}
