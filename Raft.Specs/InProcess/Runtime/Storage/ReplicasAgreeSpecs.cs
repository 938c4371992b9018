using System.Text;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.Host.Store;
using Raft.Host.Users;
using Raft.Specs.Pure.Stores.KeyValue;

namespace Raft.Specs.InProcess.Runtime.Storage;

/// <summary>
/// The state machines of three nodes get the same random commands, and must have the same answers, hashes and images.
/// Each life of a node has other limits. Commits run beside the commands, and the nodes crash and send each other
/// snapshots.
/// </summary>
public sealed class ReplicasAgreeSpecs
{
    [Theory]
    [InlineData(5, 300, 60)]
    [InlineData(20, 40, 60)]                    // around the first transaction
    [InlineData(1, 60, 400_000)]
    public void All_nodes_have_the_same_answers_and_images(int seeds, int steps, int valueBytes)
    {
        for (var seed = 0; seed < seeds; seed++)
        {
            using var run = new Run(new Random(seed), valueBytes);
            for (var step = 0; step < steps; step++)
            {
                if (Record.Exception(run.Step) is { } failed)
                    throw new InvalidOperationException($"seed {seed}, step {step}", failed);
            }
        }
    }

    private sealed class Run : IDisposable
    {
        private static readonly string[] Letters = ["a", "b", "\uE000", "\U00010000"];

        private readonly Random _random;
        private readonly int _valueBytes;
        private readonly Replica[] _nodes;
        private readonly long _firstTransaction;
        private CommandContext _at = new(1, 1) { Level = 2 };

        public Run(Random random, int valueBytes)
        {
            (_random, _valueBytes, _firstTransaction) = (random, valueBytes, random.Next(20, 50));
            _nodes = [.. Enumerable.Range(0, 3).Select(_ => new Replica(random, valueBytes))];
            Apply(UserJson.Encode(new UserCommand.SetQuota("a", 2 * valueBytes)));
        }

        public void Step()
        {
            Apply(Chance(40)
                ? UserJson.Encode(new UserCommand.SetQuota(Key(), Chance(2) ? null : 4 * _valueBytes))
                : KeyValueCodec.Encode(Command()));
            var (node, other) = (_nodes[_random.Next(3)], _nodes[_random.Next(3)]);
            if (Chance(6))
                node.TakeSnapshot();
            if (Chance(10))
                node.Restart();
            if (Chance(25) && node != other && other.WholeImage() is { } image)
                node.Install(image, other);
            if (Chance(_valueBytes < 1000 ? 3 : 100))
                Assert.Single(_nodes.Select(one => one.Picture()).Distinct());
        }

        public void Dispose() => Array.ForEach(_nodes, node => node.Dispose());

        private void Apply(ReadOnlyMemory<byte> command)
        {
            var level = Chance(100) ? Math.Min(StoreLimits.SinceLevel, _at.Level + 1) : _at.Level;
            _at = new(
                _at.Index + _random.Next(1, 3) + (Chance(600) ? 1L << 40 : 0), _at.Term + (Chance(30) ? 1 : 0),
                _at.ClockMs + (Chance(600) ? 400_000 : _random.Next(300)))
            {
                Level = level,
            };
            Assert.Single(_nodes.Select(node => node.Apply(_at, command)).Distinct());
            Assert.Single(_nodes.Select(node => node.StateHash).Distinct());
        }

        private KeyValueCommand Command() => _random.Next(_at.Index < _firstTransaction ? 3 : 24) switch
        {
            0 or 1 => new KeyValueCommand.Put(Key(), Value()),
            2 => new KeyValueCommand.Delete(Key()),
            3 when _valueBytes < 1000 => new KeyValueCommand.Compact(Past(40)),
            4 or 5 => new KeyValueCommand.Grant(_random.Next(4), _random.Next(1000, 9000)),
            6 => new KeyValueCommand.Renew([_random.Next(1, 4)]),
            7 => new KeyValueCommand.Revoke(_random.Next(1, 4)),
            8 => new KeyValueCommand.EndLeases(),
            _ => new KeyValueCommand.Execute(Transaction(2)),
        };

        private Transaction Transaction(int depth) => new(
            Chance(3) ? [new(Keys(), (ConditionTarget)_random.Next(5), (ConditionOrder)_random.Next(4), 2)] : [],
            [.. Enumerable.Range(0, _random.Next(1, 4)).Select(_ => Operation(depth))], [Operation(depth)]);

        private Operation Operation(int depth) => _random.Next(depth > 0 ? 14 : 13) switch
        {
            0 => new Operation.Delete(Keys()) { WithPrevious = true },
            1 or 2 => new Operation.Read(new RangeRead(Keys()) { Limit = _random.Next(3) }),
            3 or 4 => new Operation.Read(new RangeRead(Keys()) { Revision = Past(Chance(2) ? 6 : 400) }),
            5 => Put() with { Lease = _random.Next(1, 4) },
            6 => Put() with { TimeToLiveMs = 3000 },
            7 => Put() with { Value = default, KeepValue = true, KeepLease = Chance(2) },
            13 => new Operation.Nested(Transaction(depth - 1)),
            _ => Put(),
        };

        private Operation.Put Put() => new(Encoding.UTF8.GetBytes(Key()), Value());

        private long Past(int most) => Math.Max(0, _at.Index - _random.Next(most));

        private KeyRange Keys() => Chance(2) ? KeyRange.Of(Key()) : KeyRange.Prefix(Key());

        private string Key() => string.Concat(_random.GetItems(Letters, _random.Next(1, 4)));

        private byte[] Value() => [(byte)_random.Next(256), .. new byte[_random.Next(_valueBytes)]];

        private bool Chance(int oneIn) => _random.Next(oneIn) == 0;
    }

    /// <summary>A state machine, its latest snapshot and the log after it.</summary>
    private sealed class Replica : IDisposable
    {
        private readonly TempFolder _folder = TempFolder.InMemory();
        private readonly Random _random;
        private readonly int _valueBytes;
        private List<(CommandContext At, ReadOnlyMemory<byte> Command, string Answer)> _log = [];
        private (byte[] Bytes, long Index, bool IsWhole) _snapshot = ([], 0, true);
        private Task _commit = Task.CompletedTask;
        private UserView _view = null!;
        private KeyValueMachine _keys = null!;
        private HostMachine? _machine;

        public Replica(Random random, int valueBytes)
        {
            (_random, _valueBytes) = (random, valueBytes);
            Restart();
        }

        public ulong StateHash => _machine!.StateHash;

        public string Apply(CommandContext at, ReadOnlyMemory<byte> command)
        {
            _log.Add((at, command, Hash(_machine!.Apply(at, command).Span)));
            return _log[^1].Answer;
        }

        public string Picture()
        {
            using var image = _keys.Capture();
            return Hash(DurableStore.BytesOf(image)) + string.Concat(_view.Quotas.Select(use => $" {use.Used}"));
        }

        public void TakeSnapshot()
        {
            _commit.GetAwaiter().GetResult();
            if (_log is not [.., { At.Index: var index }])
                return;
            var changes = _machine!.CaptureChanges(index);
            var fate = _random.Next(8);
            if (fate > 1)
            {
                _snapshot = (changes is null ? Whole() : DurableStore.BytesOf(changes), index, changes is null);
                _log = [];
            }

            if (fate == 0)
                changes?.Discard();
            else if (fate <= 2)
                Restart();
            else if (changes is not null)
                _commit = Task.Run(changes.Commit);
        }

        public byte[]? WholeImage()
        {
            _commit.GetAwaiter().GetResult();
            if (_snapshot.IsWhole)
                return _snapshot.Index == 0 ? null : _snapshot.Bytes;
            using var view = _machine!.OpenView();
            return DurableStore.BytesOf(view);
        }

        public void Install(byte[] image, Replica leader)
        {
            _commit.GetAwaiter().GetResult();
            if (leader._snapshot.Index <= _snapshot.Index)
                return;
            (_snapshot, _log) = ((image, leader._snapshot.Index, true), [.. leader._log]);
            _machine!.Restore(new MemoryStream(image), _snapshot.Index);
            Replay();
        }

        public void Restart()
        {
            _commit.GetAwaiter().GetResult();
            _machine?.Dispose();
            _keys = new KeyValueMachine(null, new HistoryLimits(_random.Next(50), _random.Next(20 * _valueBytes)));
            _machine = new HostMachine(_keys, _view = new UserView(TimeProvider.System));
            var memory = _random.Next(3) == 0 ? 0 : _random.Next(25 * (_valueBytes + 200));
            _machine.Open(_folder, memory);
            if (!_snapshot.IsWhole)
                _machine.Resume(new MemoryStream(_snapshot.Bytes), _snapshot.Index);
            else if (_snapshot.Index > 0)
                _machine.Restore(new MemoryStream(_snapshot.Bytes), _snapshot.Index);
            Replay();
        }

        public void Dispose()
        {
            _commit.ContinueWith(_ => { }, TaskScheduler.Default).Wait();
            _machine!.Dispose();
            _folder.Dispose();
        }

        private static string Hash(ReadOnlySpan<byte> bytes) => $"{bytes.Length}/{Crc32C.Of(bytes)}";

        private byte[] Whole()
        {
            var image = _machine!.Capture();
            using var view = image as IMachineView;
            return DurableStore.BytesOf(image);
        }

        private void Replay()
        {
            foreach (var (at, command, answer) in _log)
                Assert.Equal(answer, Hash(_machine!.Apply(at, command).Span));
        }
    }
}
