using System.CommandLine;
using Raft.Host.Configuration;
using Raft.Specs.Tools.Fixtures;
using Raft.Specs.Tools.Released;
using Raft.Specs.Tools.Verbs;
using static Raft.Specs.Tools.Measure.MeasureVerb;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// The commands of <c>./raft measure</c>, with their options. Each ends with exit code 1 if its result is not correct.
/// </summary>
internal static class Measurements
{
    public static ToolVerb Create()
    {
        var measure = ToolVerb.Listed(
            "measure", "raft measure start-up", "raft measure catch-up --entries 200000",
            "raft measure etcd --program artifacts/raft");
        foreach (var one in All())
            measure.Add(one);
        var names = string.Join(", ", measure.Subcommands.Select(one => one.Name));
        return measure.Runs(int (_) => throw new UsageException($"measure: name one of {names}"));
    }

    private static ToolVerb[] All() =>
    [
        Sized("start-up", "Restart a node with a long log.", 1_000_000, 16, (n, size) => Show(new StartUp(n, size))),
        Sized("catch-up", "Bring back a node that was down.", 200_000, 512, (n, size) => Show(new CatchUp(n, size))),
        Sized("far-behind", "Catch up with a busy leader that often takes snapshots.", 260_000, 512,
            (n, size) => ShowFarBehind(new CatchUp(n, size))),
        Sized("compaction", "Write and compact a long history.", 10_000_000, 128,
            (n, size) => Judge(new Compaction(n, size).Run)),
        With("large-state", "Run a state that is larger than the memory.", verb =>
        {
            var (entries, bytes, memory) = (Entries(verb, 131_072), ValueBytes(verb, 16_384), Memory(verb, 1024));
            return line => Judge(new LargeState(entries(line), bytes(line), memory(line) << 20).Run);
        }),
        With("fill", "Fill three nodes with each kind of data, under a heap limit.", verb =>
        {
            var (kinds, memory) = (verb.Words("KIND", "Which ones to write", Fill.Names), Memory(verb, 512));
            return line => Judge(new Fill(memory(line) << 20, kinds(line)).Run);
        }),
        With("machine-memory", "Write, snapshot, catch up and convert a RaftMachine under a heap limit.", verb =>
        {
            var size = verb.Number("--size", "MIB", "The size of the state on the heap", 1, 16_384, usual: 512);
            var item = verb.Number("--item-bytes", "B", "The size of each item on the heap", 160, 65_536, usual: 1024);
            var heap = verb.Number("--memory", "MIB", "The heap limit; 0 follows the manual", 0, 65_536, usual: 0);
            return line => Judge(new MachineMemoryRun(size(line), item(line), heap(line)).Run);
        }),
        Plain("seek", "Read pages from a RaftMap with a thousand and with a million items.",
            () => Task.FromResult(SeekTimes.Run())),
        With("store", "Run the key-value store without a cluster.", verb =>
        {
            var (entries, bytes, memory) = (Entries(verb, 100_000), ValueBytes(verb, 128), Memory(verb, 256));
            return line =>
            {
                using var rates = new StoreRates(entries(line), bytes(line), memory(line) << 20);
                return Task.FromResult(Show(rates));
            };
        }),
        With("groups", "Run many groups in three processes.", verb =>
        {
            var groups = verb.Number("--groups", "N", "How many groups", 1, 10_000, usual: 500);
            return line => Show(new ManyGroups(groups(line)));
        }),
        With("placement", "Grow a placed set from three hosts to six, under load.", verb =>
        {
            var size = verb.Number("--size", "MIB", "The size of the state", 1, 16_384, usual: 200);
            var faults = verb.Flag("--faults", "Then cut off a zone, drain and lose hosts, and restore a backup");
            return line => Judge(new PlacedSetLife(size(line), faults(line)).Run);
        }),
        With("journal", "Run persistent actors, beside Akka.Persistence.Sql on PostgreSQL.", verb =>
        {
            var rounds = verb.Number("--rounds", "N", "How often each load runs", 1, 100, usual: 3);
            var released = verb.Flag("--released", "Beside the last release instead");
            return line => released(line) ? BesideSql.RunBesideRelease(rounds(line)) : BesideSql.Run(rounds(line));
        }),
        With("large-journal", "Restart a node of a journal that is larger than the memory.", verb =>
        {
            var size = verb.Number("--size", "MIB", "The size of the journal", 1, 60_000, usual: 2048);
            var memory = Memory(verb, 512);
            return line => Judge(new LargeJournal((long)size(line) << 20, memory(line) << 20).Run);
        }),
        With("tables", "Reserve products in tables, beside a replicated PostgreSQL.", verb =>
        {
            var parts = verb.Words("PART", "Which loads to run", BesidePostgres.Parts);
            var rounds = verb.Number("--rounds", "N", "How often each load runs", 1, 100, usual: 3);
            var alone = verb.Flag("--alone", "Without PostgreSQL, for a profile");
            var released = verb.Flag("--released", "Also beside the last release");
            return line => BesidePostgres.Run(parts(line), rounds(line), alone(line), released(line));
        }),
        With("bulk", "Read, copy and change many rows, beside PostgreSQL and the last release.", verb =>
        {
            var parts = verb.Words("PART", "Which jobs to run", BulkJobs.Parts);
            var rows = verb.Number("--rows", "N", "The larger of two sizes", 25_000, 50_000_000, usual: 500_000);
            var rounds = verb.Number("--rounds", "N", "How often each job runs", 1, 100, usual: 1);
            var alone = verb.Flag("--alone", "Without the other sides, for a profile");
            return line => BulkJobs.Run(parts(line), rows(line), rounds(line), alone(line));
        }),
        With("conduit", "Run the lists and the jobs of the sample Conduit, beside PostgreSQL.", verb =>
        {
            var articles = verb.Number("--articles", "N", "The size of the blog", 2000, 2_000_000, usual: 200_000);
            var rounds = verb.Number("--rounds", "N", "How often each task runs", 1, 100, usual: 1);
            return line => ConduitRounds.Run(articles(line), rounds(line));
        }),
        With("large-tables", "Restart, back up, export and replicate tables that exceed the memory.", verb =>
        {
            var size = verb.Number("--size", "MIB", "The largest size of the state", 100, 60_000, usual: 10_240);
            return line => Judge(say => LargeTables.Run((long)size(line) << 20, say));
        }),
        With("migration", "Change the type of an indexed property on three nodes, beside 64 writers.", verb =>
        {
            var size = verb.Number("--size", "MIB", "The larger of two sizes of the state", 100, 20_000, usual: 1024);
            return line => Judge(say => TableMigration.Run((long)size(line) << 20, say));
        }),
        With("log-backup", "Reserve products with and without a log backup, lose all disks, and roll forward.", verb =>
        {
            var rounds = verb.Number("--rounds", "N", "The turns of each cluster", 2, 100, usual: 6);
            return line => Judge(say => LogBackupCost.Run((int)rounds(line), say));
        }),
        With("query-burst", "Send ten times more queries than three nodes can answer.", verb =>
        {
            var seconds = verb.Number("--seconds", "N", "How long the queries arrive", 1, 600, usual: 60);
            return line => Judge(say => QueryBurst.Run((int)seconds(line), say));
        }),
        Plain("chart", "Draw the results on the benchmarks page.", BenchmarkChart.Run),
        Plain("growth", "Write to larger clusters, and write larger values.", ShowGrowth),
        With("rates", "Write and read 100,000 keys, beside the last release.", verb =>
        {
            var starts = verb.Number("--rounds", "N", "How many new clusters get the loads", 1, 100, usual: 3);
            return line => Judge(_ => KeyRates.Run(starts(line)));
        }),
        Plain("hashing", "Write with and without the comparison of states.", () => Judge(_ => KeyRates.RunHashing())),
        Named("etcd", "Run three nodes beside three members of etcd.", "PART", BesideEtcd.Names, BesideEtcd.Run),
        Named("page-size", "Write to journals with several sizes of pages.", "SIZE", [], PageSizes.Run),
        With("embedded", "Write without HTTP, also beside other libraries and the last release.", verb =>
        {
            var others = verb.Words("LIBRARY", "What to compare with", EmbeddedWrites.Others);
            var part = verb.Text("--part", "NAME", $"Only one of the parts {string.Join(", ", EmbeddedWrites.Parts)}");
            var rounds = verb.Number("--rounds", "N", "How often each load runs", 1, 100, usual: 3);
            return line => new EmbeddedWrites(others(line), rounds(line)).Run(part(line));
        }),
        With("released", "Upgrade from the last release, and run its clients.", _ => _ => ReleasedVerb.Run()),
        Named("steps", "Measure the time and garbage of each step of a write.", "NAME", [],
            names => Task.FromResult(WriteStepsRun.Run(names))),
    ];

    private static ToolVerb Plain(string name, string what, Func<Task<int>> run) => With(name, what, _ => _ => run());

    private static ToolVerb Sized(string name, string what, int entries, int bytes, Func<int, int, Task<int>> run) =>
        With(name, what, verb =>
        {
            var (count, size) = (Entries(verb, entries), ValueBytes(verb, bytes));
            return line => run(count(line), size(line));
        });

    private static ToolVerb Named(
        string name, string what, string argument, string[] choices, Func<string[], Task<int>> run) =>
        With(name, what, verb =>
        {
            var words = verb.Words(argument, "Which ones to measure", choices);
            return line => run(words(line));
        });

    /// <summary>A measurement. Its function declares the options, and returns the code that runs with them.</summary>
    private static ToolVerb With(string name, string what, Func<ToolVerb, Func<ParseResult, Task<int>>> declare)
    {
        var verb = new ToolVerb(name, what, $"raft measure {name}");
        var run = declare(verb);
        var program = verb.Text("--program", "FILE", "The native program to measure (default: the JIT build)");
        return verb.Runs(line =>
        {
            if (program(line) is { } file)
                Environment.SetEnvironmentVariable(TestedProgram.Variable, File.Exists(file)
                    ? file
                    : throw new UsageException($"--program {file}: there is no such file; ./raft publish builds one"));
            return run(line);
        });
    }

    private static Func<ParseResult, int> Entries(ToolVerb verb, int usual) =>
        verb.Number("--entries", "N", "How many entries", 1, int.MaxValue, usual);

    private static Func<ParseResult, int> ValueBytes(ToolVerb verb, int usual) =>
        verb.Number("--value-bytes", "B", "The size of each value", 1, 1 << 20, usual);

    private static Func<ParseResult, long> Memory(ToolVerb verb, long usual) =>
        verb.Number("--memory", "MIB", "The memory of the store, or of a node", 0, int.MaxValue, usual);
}
