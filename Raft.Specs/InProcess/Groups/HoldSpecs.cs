using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Offline;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.Specs.InProcess.Typed.Immutable;
using Raft.Specs.Pure.Typed;
using Raft.Testing;

namespace Raft.Specs.InProcess.Groups;

/// <summary>A group on hold serves its clients, and does nothing by itself.</summary>
public sealed class HoldSpecs : IDisposable
{
    private readonly List<string> _sent = [];
    private readonly TempFolder _folder = TempFolder.Create("hold");
    private readonly Ward _ward = new($"held-{Guid.NewGuid():N}"[..20]);

    private RaftTestCluster Cluster => _ward.Cluster;

    private RaftClient Client => Cluster.WaitForLeader().Group().Client;

    public void Dispose()
    {
        _ward.Cluster?.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void No_leader_runs_a_timer_or_an_effect_until_the_release_and_then_each_runs_once()
    {
        _ward.Start(machine: _ => NewDiary());
        Assert.IsType<CommandAnswer.Committed>(Cluster.Wait(_ward.Follower.Group().Client.Hold(Ward.Limit)));
        AddWork();

        Cluster.Wait(Client.TakeSnapshot(Ward.Limit));
        Cluster.Wait(Cluster.Start(() => Client.Members.Remove(new(_ward.Follower.Name), Ward.Limit)));
        Cluster.Crash(_ward.Follower);
        _ward.Running.ToList().ForEach(node => _ward.Restart(node));

        AssertHeldUntilRelease();
    }

    [Fact]
    public void A_hold_in_the_folder_of_a_stopped_node_reaches_all_members_when_it_leads()
    {
        var first = _ward.Start(machine: _ => NewDiary());
        Edit(first, ledger => [RecoveryEvents.Hold(ledger, "")]);
        _ward.Pass(5);

        Cluster.Wait(Client.TransferLeadership(new(first.Name), Ward.Limit));
        _ward.Pass(5);
        AddWork();
        Cluster.Crash(first);

        AssertHeldUntilRelease();
    }

    [Fact]
    public void A_recovery_keeps_the_hold()
    {
        var node = _ward.Start(nodes: 1, machine: _ => NewDiary());
        Cluster.Wait(Client.Hold(Ward.Limit));
        AddWork();

        Edit(node, ledger => RecoveryEvents.Of(
            ledger, new(node.Name), new([Ward.MemberOf(node)]), "", PositionBase.FirstDay));

        AssertHeldUntilRelease();
    }

    [Fact]
    public void A_hold_is_refused_while_a_member_would_ignore_it()
    {
        using var mixed = new RaftTestCluster(node => RaftGroups.Get(node.System).Start(
            "mixed",
            RaftSettings.Create(node.System.Settings.Config.GetConfig("raft")) with
            {
                LibraryLevel = node.Name == "node-3" ? FeatureLevel.OldestLibrary : FeatureLevel.KnownLibrary,
            },
            NewDiary));
        mixed.Pass(10);

        foreach (var leader in mixed.Nodes.Skip(1))
        {
            var client = mixed.Nodes[0].Group().Client;
            mixed.Wait(client.TransferLeadership(new(leader.Name), Ward.Limit));
            mixed.Pass(5);
            var refusal = Assert.IsType<CommandAnswer.NeedsUpgrade>(mixed.Wait(client.Hold(Ward.Limit)));
            Assert.Equal([new NodeId("node-3")], refusal.Nodes);
        }
    }

    [Fact]
    public void The_keys_of_a_store_expire_on_hold()
    {
        _ward.Start(machine: _ => new KeyValueMachine());
        var store = new KeyValueStore(Client);
        var put = new Operation.Put("job"u8.ToArray(), "me"u8.ToArray()) { TimeToLiveMs = 2000 };
        Cluster.Wait(Client.Hold(Ward.Limit));

        Assert.IsType<KeyValueReply.Executed>(Cluster.Wait(store.Execute(Transaction.Of(put), null, Ward.Limit)));
        _ward.Pass(3);

        Assert.IsType<KeyValueReply.Missing>(Cluster.Wait(store.Get("job", new(ReadConsistency.Stale), Ward.Limit)));
    }

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_set_stops_its_backups_only_when_all_shards_are_on_hold()
    {
        using var set = new RaftTestCluster(
            node => RaftGroups.Get(node.System).StartShards("diary", 2, NewDiary),
            hocon: $"raft.backup {{ every = 8s, keep = 99, folder = \"{$"{_folder}".WithSlashes()}\" }}");
        set.Pass(10);

        Assert.InRange(BackupsAfterHoldOf("diary-1"), 2, 5);
        Assert.Equal(0, BackupsAfterHoldOf("diary-2"));

        int BackupsAfterHoldOf(string shard)
        {
            set.Wait(set.Nodes[0].Group(shard).Client.Hold(Ward.Limit));
            set.Pass(1);
            var before = Directory.GetFiles(_folder).Length;
            set.Pass(30);
            return Directory.GetFiles(_folder).Length - before;
        }
    }

    /// <summary>Restored data gets its identity with the first commit, which can wait for a large snapshot.</summary>
    [Fact]
    public void A_leader_on_hold_writes_no_backup_before_its_history_has_an_identity()
    {
        _ward.Start(machine: _ => NewDiary(), hocon: $$"""
            raft.backup { every = 4s, keep = 99, folder = "{{$"{_folder}".WithSlashes()}}" }
            raft.election-timeout { min = 10s, max = 12s }
            """);
        Cluster.Wait(Client.Hold(Ward.Limit));
        _ward.Pass(2);
        Assert.All(Cluster.Nodes, node => Cluster.Wait(node.Group().Client.TakeSnapshot(Ward.Limit)));
        var before = Directory.GetFiles(_folder);
        foreach (var node in Cluster.Nodes)
        {
            LedgerSnapshot? saved = null;
            Edit(node, _ => [], each: record => saved = record.Event as LedgerSnapshot ?? saved);
            Edit(node, _ => [], saved! with { History = null });
            Cluster.Isolate(node);
        }

        Cluster.Heal();
        Cluster.AdvanceUntil(() => Cluster.Nodes.Any(Leads));
        var leader = Cluster.Nodes.Single(Leads);
        Cluster.Isolate(leader);
        _ward.Pass(9);

        Assert.True(leader.Group().Link is { Serving.IsReady: true, History: null });
        Assert.Equal(before, Directory.GetFiles(_folder));

        static bool Leads(TestNode node) => node.Group().Link.Role.Now?.Role == NodeRole.Leader;
    }

    private void AddWork()
    {
        Cluster.Send(new Diary.Post("invoice"));
        Cluster.Send(new Diary.Later("rang", 1));
    }

    private void AssertHeldUntilRelease()
    {
        _ward.Pass(60);
        Assert.Equal(("", 0), (Cluster.Agreed(), _sent.Count));
        Assert.All(_ward.Running, node => Assert.Contains(
            node.Group().Problems(), problem => problem.Command == $"raft hold --release --group {_ward.Group}"));

        Assert.IsType<CommandAnswer.Committed>(Cluster.Wait(Client.ReleaseHold(Ward.Limit)));
        _ward.Pass(5);

        Assert.Equal(["invoice"], _sent);
        Assert.Contains("rang", Cluster.Agreed());
        Assert.All(_ward.Running, node => Assert.DoesNotContain(
            node.Group().Problems(), problem => problem.Code == ProblemCode.OnHold));
    }

    /// <summary>Stops a node, writes to its journal as an offline tool does, and starts it again.</summary>
    private void Edit(
        TestNode node, Func<Ledger, IReadOnlyList<RaftEvent>> events, LedgerSnapshot? snapshot = null,
        Action<JournalRecord>? each = null)
    {
        var job = new JournalJob(_ward.Group, node.Group().Settings, each ?? (_ => { }), events, snapshot, new());
        Cluster.Restart(node, _ => { });
        Cluster.World.Spawn(node.System, JournalEditor.Props(job), "edit");
        Cluster.Wait(job.Done.Task);
        _ward.Restart(node);
    }

    private Diary NewDiary() => new(send: (text, _) =>
    {
        _sent.Add(text);
        return Task.CompletedTask;
    });
}
