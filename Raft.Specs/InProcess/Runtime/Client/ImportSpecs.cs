using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing;

namespace Raft.Specs.InProcess.Runtime.Client;

/// <summary>An import finds the size of its batches.</summary>
public sealed class ImportSpecs : IDisposable
{
    private readonly RaftTestCluster _cluster = new(
        node => RaftGroups.Get(node.System).StartShards("notes", 2, () => new Notes()), nodes: 1,
        hocon: "raft.max-command-size = 64KiB");

    private readonly List<int> _sizes = [];

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(9000, 0)]
    [InlineData(0, 9000)]
    public void Batches_shrink_for_large_commands_or_results_and_grow_again_and_keep_the_order(int sent, int added)
    {
        var notes = Enumerable.Range(0, 1500)
            .Select(n => n is >= 100 and < 140 ? new Note(n, new('x', sent), added) : new(n, "", 0));

        Assert.Equal(1500, Import(notes, Shard(1).For<Notes>()));

        Assert.Equal(Enumerable.Range(0, 1500), Stored(1));
        Assert.InRange(_sizes.SkipLast(1).Min(), 4, 7);
        Assert.InRange(_sizes.TakeLast(2).Max(), 256, 1024);
    }

    [Fact]
    public void An_item_that_is_too_large_alone_is_named_and_those_before_it_stay()
    {
        var notes = Enumerable.Range(0, 50).Select(n => new Note(n, new('x', n == 20 ? 70_000 : 0), 0));

        var failed = Assert.Throws<CommandFailedException>(() => Import(notes, Shard(1).For<Notes>()));

        Assert.Equal(FailureCodes.TooLarge, failed.Code);
        Assert.Matches("^item 21 of the import .*raft.max-command-size", failed.Message);
        Assert.Equal(Enumerable.Range(0, 20), Stored(1));
    }

    [Fact]
    public void Any_other_failure_ends_the_import_without_another_try()
    {
        Note[] notes = [new(0, "", 0), new(1, "", -1)];

        var failed = Assert.Throws<CommandFailedException>(() => Import(notes, Shard(1).For<Notes>()));

        Assert.Equal(FailureCodes.Bug, failed.Code);
        Assert.Equal([2], _sizes);
    }

    [Fact]
    public async Task Batches_that_wait_for_a_migration_because_of_their_size_stay_smaller()
    {
        var waited = 0;
        var queue = new ImportQueue<int>(batch => batch.Count > 100 && ++waited > 0
            ? throw new RaftRequestException(new CommandAnswer.NotCommitted(TableFailure.InBothForms))
            : Task.Run(() => _sizes.Add(batch.Count)));

        foreach (var item in Enumerable.Range(1, 5000))
            await queue.Add(item, item);
        await queue.Finish();

        Assert.Equal((5000, 1), (_sizes.Sum(), waited));
    }

    [Fact]
    public void A_job_for_all_shards_visits_the_rows_of_each()
    {
        RaftClient[] shards = [Shard(1), Shard(2)];
        var route = new ClientRoute(_ => shards[0], () => shards[0], HasFeed: false) { All = () => shards };
        var set = new MachineClient<Notes>(() => Task.FromResult(route), null, null);
        Import([new(1, "", 0)], shards[0].For<Notes>());
        Import([new(2, "", 0), new(3, "", 0)], shards[1].For<Notes>());

        var jobs = _cluster.Wait(_cluster.Start(() => set.SendAll(new Clear())));

        Assert.Equal([1, 2], jobs.Select(job => _cluster.Wait(_cluster.Start(() => set.WaitForJob(job.Id))).RowsDone));
        Assert.Empty(Stored(1).Concat(Stored(2)));
    }

    [Fact]
    public void Each_item_reaches_its_own_shard()
    {
        RaftClient[] shards = [Shard(1), Shard(2)];
        var route = new ClientRoute(one => shards[((Keep)one).Notes[0].Number % 2], () => shards[0], HasFeed: false)
        {
            All = () => shards,
        };

        Import(
            Enumerable.Range(0, 200).Select(n => new Note(n, "", 0)),
            new MachineClient<Notes>(() => Task.FromResult(route), null, null));

        Assert.Equal(Enumerable.Sequence(0, 198, 2), Stored(1));
        Assert.Equal(Enumerable.Sequence(1, 199, 2), Stored(2));
    }

    private RaftClient Shard(int number) => _cluster.WaitForLeader($"notes-{number}").Group($"notes-{number}").Client;

    private long Import(IEnumerable<Note> notes, IRaftClient<Notes> client) =>
        _cluster.Wait(_cluster.Start(() => client.Import(notes, batch =>
        {
            _sizes.Add(batch.Count);
            return new Keep(batch);
        })));

    private List<int> Stored(int shard) => _cluster.ReadTables(
        tables => tables.Table<long, Note>("notes").Seek().Select(one => one.Value.Number).ToList(), $"notes-{shard}");

    /// <summary>The handler makes its text longer by the padding.</summary>
    private sealed record Note(int Number, string Text, int Padding);

    [RaftType("keep")]
    private sealed record Keep(RaftList<Note> Notes) : IRaftCommand;

    [RaftType("clear")]
    private sealed record Clear : IRaftJob;

    private sealed class Notes : RaftTableMachine
    {
        public Notes()
        {
            var notes = Table<long, Note>("notes");
            var ids = Sequence(notes);
            Job((Clear _) => notes.Seek(), (_, id, _) => notes.Remove(id));
            Command((Keep keep) =>
            {
                foreach (var note in keep.Notes)
                    notes.Set(ids.Next(), note with { Text = note.Text + new string('y', note.Padding) });
            });
        }
    }
}
