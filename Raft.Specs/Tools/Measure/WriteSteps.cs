using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using BenchmarkDotNet.Attributes;
using Google.Protobuf;
using Raft.Actors.Consensus;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Storage;
using Raft.Specs.Pure.Core.Consensus;

namespace Raft.Specs.Tools.Measure;

/// <summary>The steps of a write, each for a batch of entries with values of 128 bytes.</summary>
public class WriteSteps : IDisposable
{
    private const int Keys = 100_000;
    private const int KeptEntries = 1_000;

    // After the election, when a heartbeat is due.
    private static readonly TimeSpan Now = Given.Start + TimeSpan.FromSeconds(5.5);

    private readonly KeyValueMachine _machine = new();
    private readonly KeyValueCommand.Put _put = new("bench-0000000001", new byte[128]);
    private readonly TempFolder _folder = TempFolder.Create("micro");

    private ActorSystem _system = null!;
    private EventTable _journal = null!;
    private ReadOnlyMemory<byte>[] _commands = [];
    private AppendEntries _message = null!;
    private byte[] _bytes = [];
    private Wire.AppendEntries _generated = null!;
    private Replica _replica = null!;
    private Role _leader = null!;
    private long _index;
    private long _event;

    /// <summary>The number of entries in a batch.</summary>
    [Params(1, 64)]
    public int Batch { get; set; }

    [GlobalSetup]
    public void Prepare()
    {
        _commands = [.. Enumerable.Range(0, Keys)
            .Select(key => KeyValueCodec.Encode(new KeyValueCommand.Put($"bench-{key:D10}", new byte[128])))];
        _message = new AppendEntries(1, 0, 0, [.. Enumerable.Range(1, Batch).Select(EntryOf)], 0, 1, 1);
        _bytes = RaftCodec.Encode(_message);
        _generated = Wire.AppendEntries.Parser.ParseFrom(_bytes);
        _system = ActorSystem.Create("micro");
        SystemDefaults.AddTo(_system);
        _journal = new EventTable(
            _system, ConfigurationFactory.ParseString($"connection-string = \"Data Source={_folder}/journal.db\""));
        _replica = Given.Node(term: 1, log: [1]);
        _leader = Given.Elect(_replica);
        On(HeartbeatDue.Instance);
    }

    [GlobalCleanup]
    public void Dispose()
    {
        _journal.Dispose();
        _system.Terminate().Wait();
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Serializes AppendEntries.</summary>
    [Benchmark]
    public byte[] Encode() => RaftCodec.Encode(_message);

    /// <summary>Deserializes AppendEntries.</summary>
    [Benchmark]
    public object Decode() => RaftCodec.Decode(RaftCodec.ManifestOf(_message), _bytes);

    /// <summary>The same bytes from code that protobuf generates, without the conversion of the entries.</summary>
    [Benchmark]
    public byte[] EncodeGenerated() => _generated.ToByteArray();

    /// <summary>The same message from code that protobuf generates, without the conversion of the entries.</summary>
    [Benchmark]
    public object DecodeGenerated() => Wire.AppendEntries.Parser.ParseFrom(_bytes);

    /// <summary>The commands of the key-value store: to bytes, and read as the state machine reads them.</summary>
    [Benchmark]
    public int Commands()
    {
        var size = 0;
        for (var n = 0; n < Batch; n++)
        {
            KeyValueCodec.TryReadWrite(KeyValueCodec.Encode(_put), out var write, out _);
            size += write.Key.Length;
        }
        return size;
    }

    /// <summary>The same with code that protobuf generates.</summary>
    [Benchmark]
    public int CommandsGenerated()
    {
        var size = 0;
        for (var n = 0; n < Batch; n++)
        {
            var put = new Wire.KeyValuePut { Key = _put.Key, Value = UnsafeByteOperations.UnsafeWrap(_put.Value) };
            size += Wire.KeyValuePut.Parser.ParseFrom(put.ToByteArray()).Key.Length;
        }
        return size;
    }

    /// <summary>A leader gets proposals, sends them to two followers, and commits them after their answers.</summary>
    [Benchmark]
    public long Replicate()
    {
        for (var n = 0; n < Batch; n++)
            On(new Propose(1, EntryKind.Command, _commands[n]));
        On(Flush.Instance);

        var log = _replica.Ledger.Log;
        if (log.LastIndex - log.BaseIndex > 2 * KeptEntries)
            log.CompactTo(log.LastIndex - KeptEntries);
        return _replica.CommitIndex;
    }

    /// <summary>The key-value machine applies writes to 100,000 keys.</summary>
    [Benchmark]
    public void Apply()
    {
        for (var n = 0; n < Batch; n++)
            _machine.Apply(new CommandContext(++_index, 1), _commands[_index * 7919 % Keys]);
    }

    /// <summary>The journal stores one event with all entries; this includes an fsync.</summary>
    [Benchmark]
    public void Store()
    {
        _journal.Begin();
        _journal.Insert(new Persistent(new EntriesAppended(0, _message.Entries), ++_event, "micro"));
        _journal.Commit();
    }

    /// <summary>
    /// The leader handles a signal, and then the answers of its followers until they have all entries.
    /// </summary>
    private void On(Signal signal)
    {
        var turn = _leader.On(signal, Now);
        _leader = Given.Done(turn);
        foreach (var (to, message) in turn.Requests)
        {
            if (message is AppendEntries append)
                On(new Received(to, new AppendReply(
                    append.Term, true, append.PrevLogIndex + append.Entries.Count, 0, 0, append.Round,
                    append.Request)));
        }
    }

    private LogEntry EntryOf(int index) => new()
    {
        Index = index,
        Term = 1,
        Kind = EntryKind.Command,
        Payload = _commands[index],
    };
}
