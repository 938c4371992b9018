using System.Text.Json;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol.Serialization;
using Raft.Host.Nodes;
using Raft.Host.Store;
using Raft.Host.Users;
using Raft.Specs.Tools.Released;

namespace Raft.Specs.Released;

/// <summary>Data folders, backups and formats of released versions. freeze.sh made them; they never change.</summary>
public sealed class FrozenDataSpecs
{
    public static TheoryData<string> Versions => Release.Versions;

    public static TheoryData<string> RestoredVersions => Release.Since("0.4.0");

    private static string PresentExamples => Path.Combine(AppContext.BaseDirectory, "Protocol");

    [Theory]
    [MemberData(nameof(Versions))]
    public Task The_data_of_a_release_opens_whole(string version) => AssertTheStoreOpens(Release.Of(version).Folder);

    internal static async Task AssertTheStoreOpens(string folder)
    {
        await AssertOpensWhole(folder, "");
        // Since state can rest on the disk, there is also a node with such a state.
        if (Directory.Exists(Path.Combine(folder, "disk")))
            await AssertOpensWhole(Path.Combine(folder, "disk"), "raft.state-memory = 1KiB");
        if (Directory.Exists(Path.Combine(folder, FrozenStore.Restored)))
            await AssertOpensWhole(Path.Combine(folder, FrozenStore.Restored), "");
    }

    [Theory]
    [MemberData(nameof(RestoredVersions))]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public Task A_store_that_a_release_has_restored_continues_just_above_its_revisions(string version) =>
        AssertTheRestoredStoreContinues(Release.Of(version).Folder);

    internal static async Task AssertTheRestoredStoreContinues(string folder)
    {
        var frozen = Path.Combine(folder, FrozenStore.Restored);
        var last = JsonElement.Parse(await File.ReadAllTextAsync(Path.Combine(frozen, "keys.json")))
            .GetProperty("items").EnumerateArray().Max(item => item.GetProperty("index").GetInt64());
        await using var cluster = FrozenStore.PrepareNode();
        CopyDatabases(frozen, Path.Combine(cluster.Data, "node-1"));
        cluster.Start(1);
        await cluster.Leader();

        var (_, written) = await cluster.Send(1, HttpMethod.Put, "/v1/kv/later", "1");

        Assert.InRange(written.GetProperty("index").GetInt64(), last + 1, last + 100);
    }

    private static async Task AssertOpensWhole(string folder, string setting)
    {
        using var work = TempFolder.Create("frozen");
        var data = Directory.CreateDirectory(Path.Combine(work, "data", "node-1")).FullName;
        CopyDatabases(folder, data);
        var config = Path.Combine(work, "node.conf");
        File.WriteAllText(
            config,
            $"""
            raft.node = node-1
            raft.members.node-1 = "127.0.0.1:21882"
            raft.host.http.port = 21881
            {setting}
            """);
        var keys = new KeyValueMachine();

        var plan = NodePlan.MakeOffline([config], [], Path.GetDirectoryName(data));
        await using (var offline = OfflineSystem.Open(StoppedNode.Of(plan)))
            Assert.Null((await offline.Node.Replay(new HostMachine(keys, new UserView(TimeProvider.System)))).Damage);

        Assert.Equal(KeysOf(folder), Items(keys));
    }

    [Theory]
    [MemberData(nameof(Versions))]
    public void A_backup_of_a_release_opens_whole(string version) => AssertTheBackupOpens(Release.Of(version).Folder);

    internal static void AssertTheBackupOpens(string folder)
    {
        using var backup = Backup.Open(File.OpenRead(Path.Combine(folder, "backup.raft")));

        Assert.InRange(backup.Index, 30, 60);
        Assert.Equal("node-1", Assert.Single(backup.Configuration.Members.Keys).Value);
    }

    [Fact]
    public void The_examples_of_each_stored_format_stay()
    {
        // No query or answer is stored, and 0.8.0 sends these to no other node.
        string[] unsent = ["KeyValueMessage 011307", "KeyValueMessage 0115", "KeyValueMessage 012f"];
        var records = RaftCodec.Types.Select(type => type.Manifest).Where(one => !RaftCodec.Travels(one)).ToHashSet();
        foreach (var folder in Release.All.Where(release => release.Level > 0).Select(release => release.Folder))
        {
            Assert.Empty(Examples(folder, "plain.txt").Where(example => !unsent.Any(example.StartsWith))
                .Except(Examples(PresentExamples, "plain.txt")));
            Assert.Empty(Examples(folder, "golden.txt").Where(example => records.Contains(example[..2]))
                .Except(Examples(PresentExamples, "golden.txt")));
        }
    }

    /// <summary>The last example of a message has all its fields. The earlier ones are from older senders.</summary>
    [Fact]
    public void The_messages_of_the_last_release_stay() => Assert.Empty(
        Examples(Release.Last.Folder, "golden.txt").GroupBy(example => example[..2], (_, all) => all.Last())
            .Except(Examples(PresentExamples, "golden.txt")));

    /// <summary>Each has its bytes, and then their meaning. The names of internal members are no format.</summary>
    private static IEnumerable<string> Examples(string folder, string file) =>
        File.ReadLines(Path.Combine(folder, file)).Chunk(2).Select(
            two => $"{two[0]} {two[1].Replace(" Witness = ReplayWitness ", " Digest = ReplayDigest ")}");

    internal static void CopyDatabases(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            var name = Path.GetRelativePath(from, file);
            if (!name.Split(Path.DirectorySeparatorChar)[0].Contains(".db", StringComparison.Ordinal))
                continue;
            var copy = Path.Combine(to, name);
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    internal static List<string> KeysOf(string folder) =>
        KeysIn(JsonElement.Parse(File.ReadAllText(Path.Combine(folder, "keys.json"))));

    internal static List<string> KeysIn(JsonElement page) =>
    [
        .. page.GetProperty("items").EnumerateArray().Select(
            item => $"{item.GetProperty("key")} = {item.GetProperty("value")} at {item.GetProperty("index")}"),
    ];

    private static List<string> Items(KeyValueMachine keys) =>
    [
        .. ((KeyValueAnswer.Listed)KeyValueCodec.DecodeAnswer(
            keys.Query(KeyValueCodec.Encode(new KeyValueQuery.List("", 100, ""))))).Items.Select(
                item => $"{item.Key} = {System.Text.Encoding.UTF8.GetString(item.Value.Span)} at {item.Index}"),
    ];
}
