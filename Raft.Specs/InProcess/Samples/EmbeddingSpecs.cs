using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Microsoft.Data.Sqlite;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Configuration;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Replicated;
using Raft.Specs.Tools.Fixtures;
using Shop;
using Balance = Shop.Mutable.Balance;
using BalanceOf = Shop.Mutable.BalanceOf;
using Bank = Shop.Mutable.Bank;
using Deposit = Shop.Mutable.Deposit;

namespace Raft.Specs.InProcess.Samples;

/// <summary>Raft in the ActorSystem of an application.</summary>
public sealed class EmbeddingSpecs : IDisposable
{
    // The election of a single node takes a few hundred milliseconds. The rest is for a busy machine.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(60);

    private readonly TempFolder _folder = TempFolder.Create("embedding");

    public void Dispose()
    {
        SqliteConnection.ClearAllPools();
        _folder.Dispose();
    }

    [Fact]
    public void The_README_begins_with_the_usual_way_to_host_a_node() =>
        Assert.Contains("AddRaftGroup", Document("README.md").Split("```")[1], StringComparison.Ordinal);

    [Fact]
    public void All_code_in_the_documents_of_the_library_is_compiled()
    {
        var code = Repository.Files("Raft.Specs/InProcess", ".cs")
            .Concat(Repository.Files("Raft.Specs/Pure/Tables", ".cs"))
            .Concat(Repository.Files("Raft.Actors/samples", ".cs")).Select(file => Plain(file.Lines)).ToList();
        var blocks = Repository.Files("Raft.Actors", ".md")
            .Concat(Repository.Files("Raft.Specs/TestKit", ".md"))
            .Where(page => page.Path != "Raft.Actors/DESIGN.md")
            .SelectMany(page => Plain(page.Lines).Split("```csharp\n").Skip(1)).Select(rest => rest.Split("\n```")[0])
            .ToList();

        Assert.True(blocks.Count > 15, $"only {blocks.Count} blocks were found");
        Assert.All(blocks, block => Assert.Contains(code, file => file.Contains(block, StringComparison.Ordinal)));

        static string Plain(string[] lines) => string.Join('\n', lines.Select(line => line.Trim()));
    }

    [Fact]
    public async Task The_sample_without_a_host_runs_with_the_configuration_in_the_manual()
    {
        var hocon = Document("docs/actor-system.md").Split("```hocon\n")[1].Split("```")[0];

        Assert.Equal(
            4, await Embedded.Run(hocon.Replace("Data Source=", $"Data Source={_folder}/", StringComparison.Ordinal)));
        Assert.Equal(
            8, await Embedded.Run(hocon.Replace("Data Source=", $"Data Source={_folder}/", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task The_node_in_the_first_code_of_the_project_is_an_actor_that_answers()
    {
        var lines = Document("../README.md").Split("```csharp\n")[1].Split("\n```")[0].Split('\n');

        Assert.All(lines, line => Assert.Contains(line, Text("FirstScreen.cs"), StringComparison.Ordinal));
        Assert.Equal(4, await FirstScreen.Run(Theirs("own") + $"raft {{ {Node("a")} }}"));
    }

    [Fact]
    public async Task The_containers_in_the_document_are_compiled_here_and_work()
    {
        Assert.Contains(
            $"```csharp\n{Text("SharedState.cs")}```\n", Document("docs/collections.md"), StringComparison.Ordinal);
        var system = ActorSystem.Create("theirs", Theirs("own") + $"raft {{ {Node("a")} }}");

        var seen = await SharedState.Run(system);

        Assert.Equal("2, 1, 1, tea for ana, tea for bob, milk for eve", seen);
        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
    }

    [Fact]
    public void The_leases_of_Akka_Hosting_in_the_document_are_compiled_here() => Assert.Contains(
        $"```csharp\n{Text("Exclusive.cs")}```\n", Document("docs/lease.md"), StringComparison.Ordinal);

    [Fact]
    public async Task The_lease_in_the_document_is_compiled_here_and_works_with_hocon_lease_conf()
    {
        Assert.Contains(
            $"```csharp\n{Text("ExclusiveWork.cs")}```\n", Document("docs/lease.md"), StringComparison.Ordinal);
        var lease = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "hocon", "lease.conf"));
        using var system = ActorSystem.Create("theirs", Theirs("own") + $"raft {{ {Node("a")} }}\n" + lease);
        RaftGroups.Get(system).Start("leases", () => new ContainerMachine());
        var worked = 0;

        Assert.True(await ExclusiveWork.Run(system, _ => Task.FromResult(worked++)));

        Assert.Equal(1, worked);
        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
    }

    [Fact]
    public async Task Two_groups_run_in_one_system_and_do_not_use_its_journal()
    {
        var system = ActorSystem.Create("theirs", ConfigurationFactory.ParseString(Theirs("own")));
        await Write(system, "their own event");
        var groups = RaftGroups.Get(system);
        var section = system.Settings.Config.GetConfig("raft");
        var first = RaftSettings.Create(ConfigurationFactory.ParseString(Node("a")).WithFallback(section));
        var second = RaftSettings.Create(ConfigurationFactory.ParseString(Node("b")).WithFallback(section)) with
        {
            JournalPluginId = "second.journal",
            SnapshotPluginId = "second.snapshots",
        };

        var bank = new TypedClient<Deposit, BalanceOf, Balance>(
            groups.Start("bank", first, () => new Bank()).Client, system);
        var store = new KeyValueStore(groups.Start("kv", second, () => new KeyValueMachine()).Client);
        var deposited = await bank.Execute(new Deposit("ana", 4), MaxWait);
        var stored = await store.Put("ana", new byte[] { 8 }, null, null, MaxWait);

        Assert.Equal((true, 4), (deposited.IsCommitted, deposited.Value!.Amount));
        Assert.IsType<KeyValueReply.Written>(stored);
        Assert.Throws<InvalidOperationException>(() => groups.Start("bank", first, () => new Bank()));
        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
        Assert.Equal(["theirs"], WritersOf("own.db"));
        Assert.Equal(["raft-bank-a"], WritersOf("first.db"));
        Assert.Equal(["raft-kv-b"], WritersOf("second.db"));
    }

    [Fact]
    public async Task A_state_with_user_types_is_restored_from_a_snapshot()
    {
        var config = ConfigurationFactory.ParseString(Theirs("own")).WithFallback(RaftSettings.DefaultConfig());
        var settings = RaftSettings.Create(
            ConfigurationFactory.ParseString(Node("a")).WithFallback(config.GetConfig("raft")));
        for (var expected = 4; expected <= 8; expected += 4)
        {
            var system = ActorSystem.Create("theirs", config);
            var group = RaftGroups.Get(system).Start("bank", settings, () => new Bank());
            var bank = new TypedClient<Deposit, BalanceOf, Balance>(group.Client, system);

            Assert.Equal(expected, (await bank.Execute(new Deposit("ana", 4), MaxWait)).Value!.Amount);
            Assert.IsType<CommandAnswer.Committed>(await group.Client.Order(TakeSnapshot.Instance, MaxWait));

            await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
        }
    }

    [Fact]
    public async Task A_command_that_the_machine_cannot_read_is_refused_and_the_node_keeps_running()
    {
        var config = ConfigurationFactory.ParseString(Theirs("own")).WithFallback(RaftSettings.DefaultConfig());
        var system = ActorSystem.Create("theirs", config);
        var settings = RaftSettings.Create(
            ConfigurationFactory.ParseString(Node("a")).WithFallback(config.GetConfig("raft")));
        var client = RaftGroups.Get(system).Start("bank", settings, () => new Bank()).Client;

        var strange = await new TypedClient<string, string, Balance>(client, system).Execute("give me all", MaxWait);
        var question = await new TypedClient<string, string, Balance>(client, system)
            .Read("why?", ReadConsistency.Linearizable, MaxWait);
        var good = await new TypedClient<Deposit, BalanceOf, Balance>(client, system).Execute(
            new Deposit("ana", 4), MaxWait);

        var refused = Assert.IsType<CommandAnswer.Refused>(strange.Outcome);
        Assert.StartsWith("the leader, a, cannot read this command", refused.Reason, StringComparison.Ordinal);
        Assert.StartsWith(
            "Akka's serialization wrote it", Assert.IsType<ReadAnswer.Unavailable>(question.Outcome).Reason,
            StringComparison.Ordinal);
        Assert.Equal(4, good.Value!.Amount);
        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
    }

    [Fact]
    public void Several_members_need_Akka_Remote()
    {
        var config = ConfigurationFactory.ParseString(Theirs("own")).WithFallback(RaftSettings.DefaultConfig());
        using var system = ActorSystem.Create("theirs", config);
        var members = ConfigurationFactory.ParseString("node = a, members { a = \"h1:1\", b = \"h2:1\" }");
        var settings = RaftSettings.Create(members.WithFallback(config.GetConfig("raft")));

        var wrong = Assert.Throws<RaftConfigException>(
            () => RaftGroups.Get(system).Start("bank", settings, () => new Bank()));

        Assert.Equal("akka.actor.provider", wrong.Key);
    }

    /// <summary>A document of Raft.Actors.</summary>
    internal static string Document(string path) =>
        File.ReadAllText(Path.Combine(Repository.Root, "Raft.Actors", path)).ReplaceLineEndings("\n");

    /// <summary>A sample that a document includes.</summary>
    internal static string Text(string file) =>
        File.ReadAllText(Path.Combine(Repository.Root, "Raft.Specs", "InProcess", "Samples", file))
            .ReplaceLineEndings("\n");

    private static string Node(string name) => $"node = {name}, members {{ {name} = \"127.0.0.1:9101\" }}";

    // The application has its own default journal, and a second plug-in for the second group.
    private string Theirs(string own) =>
        $$"""
        akka.loglevel = OFF
        akka.persistence.journal.plugin = "theirs.journal"
        akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
        raft.journal.connection-string = "Data Source={{_folder}}/first.db"
        raft.snapshots.connection-string = "Data Source={{_folder}}/first-snapshots.db"
        theirs.journal { {{Journal(own)}} }
        second.journal { {{Journal("second")}} }
        second.snapshots {
          class = "Raft.Actors.Storage.SqliteSnapshotStore, Raft.Actors"
          plugin-dispatcher = "akka.actor.default-dispatcher"
          connection-string = "Data Source={{_folder}}/second-snapshots.db"
        }
        """;

    private string Journal(string file) =>
        $"""
        class = "Raft.Actors.Storage.SqliteJournal, Raft.Actors"
        plugin-dispatcher = "akka.actor.default-dispatcher"
        connection-string = "Data Source={_folder}/{file}.db"
        """;

    private static async Task Write(ActorSystem system, string what)
    {
        var writer = system.ActorOf(Props.Create(() => new Diary()));
        Assert.Equal("written", await writer.Ask<string>(what, MaxWait));
    }

    private List<string> WritersOf(string file)
    {
        using var connection = new SqliteConnection($"Data Source={_folder}/{file};Pooling=False");
        connection.Open();
        using var read = connection.CreateCommand();
        read.CommandText = "SELECT DISTINCT persistence_id FROM event_journal";
        using var rows = read.ExecuteReader();
        var writers = new List<string>();
        while (rows.Read())
            writers.Add(rows.GetString(0));
        return writers;
    }

    private sealed class Diary : UntypedPersistentActor
    {
        public override string PersistenceId => "theirs";

        protected override void OnRecover(object message)
        {
        }

        protected override void OnCommand(object message)
        {
            var sender = Sender;
            Persist(message, _ => sender.Tell("written"));
        }
    }
}
