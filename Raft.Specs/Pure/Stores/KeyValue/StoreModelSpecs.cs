using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Store;

namespace Raft.Specs.Pure.Stores.KeyValue;

/// <summary>
/// Random commands give the answers, the revisions and the changes of a simple model, in memory and on the disk. From
/// time to time there is a snapshot, the process crashes, or the state machine gets its whole state from an image.
/// </summary>
[Trait(SpecRun.Trait, SpecRun.All)]
public sealed class StoreModelSpecs : IDisposable
{
    private readonly StoreModel _model = new();
    private readonly Random _random;
    private readonly DurableStore _store;
    private readonly KeyValueMachine _other = new();
    private readonly RandomRequests _requests;
    private readonly int _level;
    private Moment _at = new(2, 1, 0);

    public StoreModelSpecs()
        : this(0, 0)
    {
    }

    private StoreModelSpecs(int seed, long memoryBytes)
    {
        _random = new Random(seed);
        _store = new DurableStore(new Random(seed), memoryBytes);
        _level = (seed % 3) switch { 0 => 2, 1 => StoreLimits.SinceLevel, _ => StoreLimits.KnownLevel };
        _requests = new RandomRequests(_random, () => _model.Revision, isExtended: _level > 2);
    }

    private KeyValueMachine Machine => _store.Machine;

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData(1, 60, long.MaxValue)]
    [InlineData(100, 12, 0)]
    [InlineData(200, 20, 1500)]
    public void Any_commands_have_the_effects_of_the_model(int first, int seeds, long memoryBytes)
    {
        var commits = 0;
        for (var seed = first; seed < first + seeds; seed++)
        {
            using var specs = new StoreModelSpecs(seed, memoryBytes);
            for (var step = 0; step < 150; step++)
            {
                try
                {
                    specs.Step();
                }
                catch (Exception failed)
                {
                    throw new InvalidOperationException($"seed {seed}, step {step}: {failed.Message}", failed);
                }
            }

            commits += specs._store.Commits;
        }

        Assert.Equal(memoryBytes < long.MaxValue, commits > 0);
    }

    private void Step()
    {
        _at = new Moment(
            _at.Index + _random.Next(1, 3) + (Chance(100) ? 1L << 40 : 0), _at.Term + (Chance(20) ? 1 : 0),
            _at.ClockMs + (Chance(40) ? 400_000 : _random.Next(900)));
        // The history begins with the first command that is not one of the first version.
        var command = _model.Revision == 0 ? new KeyValueCommand.EndLeases() : _requests.Command();
        _model.Begin(_at, _level);
        var expected = Expected(command);
        _model.End(_at, _level);
        var context = new CommandContext(_at.Index, _at.Term, _at.ClockMs) { Level = _level };
        var bytes = _store.Apply(context, KeyValueCodec.Encode(command));
        Assert.Equal(bytes, _other.Apply(context, KeyValueCodec.Encode(command)));
        var answer = KeyValueCodec.DecodeAnswer(bytes);

        Assert.Equal(expected, expected == "impossible" && IsImpossible(answer) ? expected : Show(answer));
        CheckReads();
        CheckChanges();
        if (Chance(10))
            _store.TakeSnapshot();
        if (Chance(40))
            _store.Crash();
        if (Chance(40))
            Restore();
    }

    private string Expected(KeyValueCommand command)
    {
        switch (command)
        {
            case KeyValueCommand.Put put:
                _model.Run(Transaction.Of(new Operation.Put("a"u8.ToArray(), put.Value)), _at);
                return "Written";
            case KeyValueCommand.Delete:
                var existed = _model.Now.ContainsKey("b");
                _model.Run(Transaction.Of(new Operation.Delete(KeyRange.Of("b"))), _at);
                return $"Deleted {existed}";
            case KeyValueCommand.Compact compact:
                return _model.Compact(compact.Revision) is { } problem ? $"{problem}" : Done();
            case KeyValueCommand.Grant { TimeToLiveMs: < 1000 }:
                return $"{StoreProblem.InvalidRequest}";
            case KeyValueCommand.Grant grant:
                return _model.Grant(grant.Lease, grant.TimeToLiveMs, _at)
                    ? Done(grant.Lease) : $"{StoreProblem.LeaseExists}";
            case KeyValueCommand.Renew renew:
                return string.Join(' ', renew.Leases.Select(id => _model.Renew(id, _at)));
            case KeyValueCommand.Revoke revoke:
                return _model.Revoke(id => id == revoke.Lease, _at) ? Done() : $"{StoreProblem.NoSuchLease}";
            case KeyValueCommand.Execute { Transaction: var all }
                when StoreModel.WritesTwice(all.Then) || StoreModel.WritesTwice(all.Else):
                return $"{StoreProblem.DuplicateKey}";
            case KeyValueCommand.Execute run:
                return _model.Run(run.Transaction, _at) is { } done
                    ? $"{done.Succeeded} {done.Results} {_model.Revision}" : "impossible";
            default:
                _model.Revoke(id => _model.IsOver(id, _at), _at);
                return Done();
        }
    }

    private string Done(long lease = 0) => $"Done {_model.Revision} {lease}";

    // The model does not know which of several reasons comes first.
    private static bool IsImpossible(KeyValueAnswer answer) => answer is KeyValueAnswer.Rejected
    {
        Problem: StoreProblem.NoSuchKey or StoreProblem.NoSuchLease or StoreProblem.FutureRevision
            or StoreProblem.Compacted
    };

    private static string Show(KeyValueAnswer answer) => answer switch
    {
        KeyValueAnswer.Written => "Written",
        KeyValueAnswer.Deleted deleted => $"Deleted {deleted.Existed}",
        KeyValueAnswer.Done done => $"Done {done.Revision} {done.Lease}",
        KeyValueAnswer.Renewed renewed => string.Join(' ', renewed.TimesToLiveMs),
        KeyValueAnswer.Executed { Result: var done } =>
            $"{done.Succeeded} {StoreModel.Show(done.Results)} {done.Revision}",
        KeyValueAnswer.Rejected no => $"{no.Problem}",
        _ => answer.ToString(),
    };

    private void CheckReads()
    {
        var oldest = Math.Max(_model.Compacted, _model.Revision - 12);
        var revision = Chance(3) ? 0 : _random.NextInt64(oldest, _model.Revision + 1);
        var read = _requests.Read(revision);
        var reply = Pages.Read(Machine, reads => reads.Read(read));

        var ranged = Assert.IsType<KeyValueReply.Ranged>(reply);
        Assert.Equal(StoreModel.Show(read, _model.At(revision)), StoreModel.Show(ranged.Result));
        Assert.Equal(_model.Revision, ranged.Revision);
    }

    private void CheckChanges()
    {
        var after = _random.NextInt64(_model.Compacted - 1, _model.Revision + 1);
        var page = Machine.ReadChanges(after, int.MaxValue);

        var expected = _model.Steps(after).SelectMany(step => step.Before.Keys.Union(step.After.Keys)
            .Select(key => (Before: step.Before.GetValueOrDefault(key), After: step.After.GetValueOrDefault(key)))
            .Where(change => change.Before != change.After)
            .Select(change => $"{step.Revision} {change.Before} -> {change.After}"));
        var actual = page.Changes.Select(change =>
            $"{change.At.Index} {Item(change.Before)} -> {Item(change.After)}");
        Assert.Equal(expected.Order(), actual.Order());
        Assert.Equal(_model.Revision, page.UpTo);

        static StoreModel.Item? Item(StoredItem? item) => item is null ? null : StoreModel.ItemOf(item.ToVersion());
    }

    /// <summary>The images of all nodes are equal, and each can restore them.</summary>
    private void Restore()
    {
        using var captured = Machine.Capture();
        var image = DurableStore.BytesOf(captured);
        Assert.Equal(DurableStore.BytesOf(_other.Capture()), image);
        _store.Install(image, _at.Index);
        using var restored = Machine.Capture();
        Assert.Equal(image, DurableStore.BytesOf(restored));
    }

    private bool Chance(int of) => _random.Next(of) == 0;
}
