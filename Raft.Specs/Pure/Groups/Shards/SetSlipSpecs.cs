using Raft.Actors.Client;
using Raft.Actors.Offline;
using Raft.Specs.Pure.Operations;
using Raft.Specs.Pure.Operations.Slips;
using static Raft.Specs.Pure.Groups.Shards.SetShell;

namespace Raft.Specs.Pure.Groups.Shards;

/// <summary>
/// An operator restores a set of shards, and makes one slip. Afterwards all shards serve with the writes of the backup,
/// or a command or a node names the cause. No node may be ready without those writes.
/// </summary>
public sealed class SetSlipSpecs
{
    private const string Whole = "";

    /// <summary>What the operator does in place of the manual's restore, and what must be said about it.</summary>
    private static readonly Dictionary<string, (Action<Scene> Do, string Told)> Slips = new()
    {
        ["none"] = (s => s.Shell.RestoreSet(0, s.File), Whole),
        ["each shard by itself"] = (s => s.Loop(Unpack(s.File)), Whole),
        ["each shard from an older version"] = (s => s.Loop(s.Unnumbered), Whole),
        ["a missing part"] = (s => s.Loop(Unpack(s.File), skipped: 1), "but lacks bank-2"),
        ["a missing last part"] = (s => s.Loop(Unpack(s.File), skipped: 2), "but lacks bank-3"),
        ["a missing part of an older version"] = (s => s.Loop(s.Unnumbered, skipped: 0), "but lacks bank-1"),
        ["a missing last part of an older version"] = (s => s.Loop(s.Unnumbered, skipped: 2), "but lacks bank-3"),
        ["swapped parts"] = (s => s.Loop([.. Enumerable.Reverse(Unpack(s.File))]), "bank-3, and not of bank-1"),
        ["a repeated part"] = (s => s.Loop([.. Enumerable.Repeat(Unpack(s.File)[0], Count)]), "and not of bank-2"),
        ["a part of another set"] = (
            s => s.Loop([Unpack(s.File)[0], Unpack(Pack(s.Unnumbered, "shop"))[1]]), "shop-2, and not of bank-2"),
        ["a part of a smaller set"] = (
            s => s.Loop([Unpack(s.File)[0], Unpack(Pack(s.Unnumbered[..2]))[1]]), "one of 2 shards"),
        ["the file of another set"] = (s => s.Shell.RestoreSet(0, Pack(s.Unnumbered, "shop")), "shards of shop"),
        ["the file of a smaller set"] = (s => s.Shell.RestoreSet(0, Pack(s.Unnumbered[..2])), "has 2 shards"),
        ["an older part in the file"] = (s => s.Shell.RestoreSet(0, s.WithOlderPart()), "differ from the list"),
        ["an interrupted backup"] = (s => s.Shell.RestoreSet(0, s.File[..(s.File.Length / 2)]), "it ends before"),
        ["a restore that is interrupted at once"] = (s => s.Shell.RestoreSet(0, s.File, 0), "unfinished restore"),
        ["an interrupted restore"] = (s => s.Shell.RestoreSet(0, s.File, 1), "but lacks bank-2, bank-3"),
        ["an interrupted restore, repeated"] = (s => s.Twice(s.File, interruptedAt: 1), Whole),
        ["an interrupted restore of an older file"] = (s => s.Twice(s.Older, 1), "not from this restore"),
        ["a repeated restore"] = (s => s.Twice(s.File, Count), "has been restored there before"),
        ["a restore on two hosts"] = (s => s.OnTwoHosts(), Whole),
        ["a host that starts fewer shards"] = (s => s.StartWith(Unpack(s.File), Count - 1), "Start 3 shards"),
        ["fewer shards than an older version had"] = (s => s.StartWith(s.Unnumbered, Count - 1), "at least 3"),
        ["more shards than an older version had"] = (s => s.StartWith(s.Unnumbered, Count + 1), "check that it is"),
    };

    public static TheoryData<string> Cases => [.. Slips.Keys];

    [Theory]
    [MemberData(nameof(Cases))]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void No_slip_in_the_restore_of_a_set_looks_like_success(string slip)
    {
        foreach (var seed in Enumerable.Range(0, SpecRun.Size(2, SpecRun.NightlySize(6, 40))))
        {
            var told = Run(new Scene(seed), Slips[slip].Do);

            Assert.True(
                Slips[slip].Told == Whole ? told == Whole : told.Contains(Slips[slip].Told, StringComparison.Ordinal),
                $"seed {seed}: the operator is told '{told}'");
        }
    }

    [Fact]
    public void A_restore_that_is_killed_before_any_step_can_be_repeated() =>
        Assert.All(Enum.GetValues<RestoreStep>(), step => Assert.Equal(Whole, Run(new Scene((int)step), scene =>
        {
            scene.Shell.RestoreSet(0, scene.File, interruptedAt: 0, step);
            scene.Shell.RestoreSet(0, scene.File);
        })));

    /// <summary>Returns what the operator is told, or <see cref="Whole"/> if all is well.</summary>
    private static string Run(Scene scene, Action<Scene> restore)
    {
        try
        {
            restore(scene);
            for (var host = 0; host < Hosts; host++)
                scene.Shell.Start(host);
        }
        catch (Exception refused) when (refused is CommandRefused or InvalidDataException)
        {
            return refused.Message;
        }

        List<string> problems = [];
        foreach (var (index, shard) in scene.Shell.Shards.Index())
        {
            // The leaders are spread again: each shard is led by the host that its founding has preferred.
            if (!shard.Reaches(
                () => NodesOf(shard).All(IsReady) && LeaderOf(shard) == shard.Servers[index], Site.Ms(6000)))
                problems.Add($"shard {index}: {string.Join(' ', NodesOf(shard).Select(one => one.Status.Problem()))}");
            Assert.DoesNotContain(NodesOf(shard), node => IsReady(node) && !node.State.Includes(shard.Promised));
        }

        return string.Join(' ', problems);

        static bool IsReady(Server node) => node.Node.State!.Serving.IsReady;
    }

    /// <summary>A set with two backups and later writes, whose hosts have stopped and have empty folders.</summary>
    private sealed class Scene
    {
        public Scene(int seed)
        {
            Shell = new SetShell(seed);
            for (var host = 0; host < Hosts; host++)
                Shell.Start(host);
            Shell.Work(isPromised: true);
            Older = Pack(Shell.Backups());
            Shell.Work(isPromised: true);
            File = Pack(Unnumbered = Shell.Backups());
            Shell.Work(isPromised: false);
            for (var host = 0; host < Hosts; host++)
                Shell.Wipe(host);
        }

        public SetShell Shell { get; }

        public byte[] Older { get; }

        public byte[] File { get; }

        public List<byte[]> Unnumbered { get; }

        public void Loop(List<byte[]> files, int skipped = -1)
        {
            foreach (var (shard, file) in files.Index().Where(one => one.Index != skipped))
                Shell.Restore(0, shard, file);
        }

        public void Twice(byte[] first, int interruptedAt)
        {
            Shell.RestoreSet(0, first, interruptedAt);
            Shell.RestoreSet(0, File);
        }

        public void OnTwoHosts()
        {
            Shell.RestoreSet(0, File);
            Shell.RestoreSet(1, File);
        }

        public void StartWith(List<byte[]> files, int count)
        {
            Loop(files);
            Shell.Start(0, count);
        }

        /// <summary>The latest file, with the first part of the older one.</summary>
        public byte[] WithOlderPart() => [.. Older[..EndOfFirst(Older)], .. File[EndOfFirst(File)..]];

        private static int EndOfFirst(byte[] file) =>
            (int)SetBackup.Open(new MemoryStream(file)).Parts[1].Start - sizeof(long);
    }
}
