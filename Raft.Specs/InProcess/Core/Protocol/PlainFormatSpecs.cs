using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Text;
using Akka.Actor;
using Google.Protobuf.Reflection;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol.Serialization;
using Raft.Actors.Replicated;
using Raft.Host.Store;
using Raft.Host.Users;
using Raft.Specs.Pure.Core.Protocol;
using Raft.Specs.Pure.Stores.Replicated;
using Raft.Wire;
using EntryKind = Raft.Actors.Protocol.EntryKind;
using Kept = Raft.Actors.Store;
using KeyValueItem = Raft.Actors.Machines.KeyValueItem;
using LedgerSnapshot = Raft.Actors.Protocol.LedgerSnapshot;
using LogEntry = Raft.Actors.Protocol.LogEntry;

namespace Raft.Specs.InProcess.Core.Protocol;

/// <summary>
/// The formats without field numbers. <c>plain.txt</c> has examples of each: its bytes, and the fields that the schema
/// in <c>raft.proto</c> finds in them. Logs and snapshots have these bytes, so a line there never changes.
/// <c>RAFT_GOLDEN=write</c> writes the file.
/// </summary>
public sealed class PlainFormatSpecs
{
    private static readonly MessageDescriptor[] Fixed =
        [StateImage.Descriptor, Wire.ContainerImage.Descriptor, HostUsers.Descriptor];

    private static readonly Kept.RangeRead Sorted = new(Kept.KeyRange.All)
    {
        SortBy = Kept.RangeOrder.Created,
        Descending = true,
        MinModified = 1,
        MaxModified = 2,
        MinCreated = 3,
        MaxCreated = 300,
    };

    private static readonly KeyValueCommand[] Commands =
    [
        new KeyValueCommand.Put("ana", new byte[] { 1, 2 }),
        new KeyValueCommand.Delete("ana"),
        new KeyValueCommand.CompareAndPut("bob", new byte[] { 3 }, 300),
        new KeyValueCommand.Execute(new Kept.Transaction(
            [
                new Kept.Condition(
                    Kept.KeyRange.Prefix("a"), Kept.ConditionTarget.Modified, Kept.ConditionOrder.Less, 300),
                new Kept.Condition(
                    Kept.KeyRange.Of("bob"), Kept.ConditionTarget.Value, Kept.ConditionOrder.NotEqual, 0,
                    new byte[] { 3 }),
            ],
            [
                new Kept.Operation.Put("ana"u8.ToArray(), new byte[] { 1, 2 }) { Lease = 7, WithPrevious = true },
                new Kept.Operation.Put("bob"u8.ToArray(), default) { KeepValue = true, KeepLease = true },
                new Kept.Operation.Delete(Kept.KeyRange.From("c"u8.ToArray())) { WithPrevious = true },
            ],
            [
                new Kept.Operation.Read(
                    new Kept.RangeRead(Kept.KeyRange.All) { Revision = 300, Limit = 10, KeysOnly = true }),
                new Kept.Operation.Nested(Kept.Transaction.Of(
                    new Kept.Operation.Put("ana"u8.ToArray(), new byte[] { 1 }) { TimeToLiveMs = 5000 })),
            ])),
        new KeyValueCommand.Compact(300),
        new KeyValueCommand.Grant(7, 60_000),
        new KeyValueCommand.Renew([7, 300]),
        new KeyValueCommand.Revoke(7),
        new KeyValueCommand.EndLeases(),
        new KeyValueCommand.Execute(Kept.Transaction.Of(
            new Kept.Operation.Read(Sorted), new Kept.Operation.Put("ana"u8.ToArray(), default) { Lease = -5 })),
        new KeyValueCommand.Grant(-5, 60_000),
        new KeyValueCommand.Renew([7, -5]),
        new KeyValueCommand.Revoke(7, IfUnchangedSince: 300),
    ];

    private static readonly KeyValueQuery[] Queries =
    [
        new KeyValueQuery.Get("ana"),
        new KeyValueQuery.List("a", 10, "ana"),
        new KeyValueQuery.Range(new Kept.RangeRead(Kept.KeyRange.Of("ana")) { CountOnly = true }),
        new KeyValueQuery.Leases(),
        new KeyValueQuery.Page(Sorted, WithCount: true, Kept.Condition.IsAt("ana"u8.ToArray(), 300)),
        new KeyValueQuery.Transact(Kept.Transaction.Of(new Kept.Operation.Read(Sorted))),
        new KeyValueQuery.LeaseTime(7, WithKeys: true),
    ];

    private static readonly KeyValueItem Item = new("ana", new byte[] { 1, 2 }, 300, 4);

    private static readonly Kept.KeyVersion Stored =
        new("ana"u8.ToArray(), new byte[] { 1, 2 }, 200, 300, 4, 5, 7);

    private static readonly Kept.RangeResult Range = new([Stored], 12, More: true);

    private static readonly KeyValueAnswer[] Answers =
    [
        KeyValueAnswer.Written.Instance,
        new KeyValueAnswer.Deleted(true),
        new KeyValueAnswer.Mismatch(300),
        new KeyValueAnswer.Found(Item),
        KeyValueAnswer.Missing.Instance,
        new KeyValueAnswer.Listed([Item, Item with { Key = "bob" }], More: true),
        new KeyValueAnswer.Unreadable("no such kind"),
        new KeyValueAnswer.OverQuota("a", 1000),
        new KeyValueAnswer.Executed(new Kept.TransactionResult(
            true,
            [
                new Kept.OperationResult.Read(Range),
                new Kept.OperationResult.Put(null),
                new Kept.OperationResult.Put(Stored),
                new Kept.OperationResult.Delete(2, [Stored]),
                new Kept.OperationResult.Nested(false, [new Kept.OperationResult.Put(null)]),
            ],
            300)),
        new KeyValueAnswer.Done(300, 7),
        new KeyValueAnswer.Rejected(Kept.StoreProblem.Compacted, 300),
        new KeyValueAnswer.Ranged(Range, 300),
        new KeyValueAnswer.Renewed([60_000, 0]),
        new KeyValueAnswer.Leased(7, 60_000, 300, ["ana"u8.ToArray()]),
        new KeyValueAnswer.Leases([7, 300]),
        new KeyValueAnswer.Paged(Range, "bob"u8.ToArray(), 2, 200, 300, 4),
        new KeyValueAnswer.Transacted(new byte[] { 1, 40, 1, 0, 5 }, 4),
        new KeyValueAnswer.LeaseTime(new KeyValueAnswer.Leased(-5, 60_000, 300, []), 200, 4, 300),
    ];

    [Fact]
    public void The_bytes_never_change_and_the_schema_finds_each_field()
    {
        var text = new StringBuilder();
        foreach (var (type, bytes) in Examples())
        {
            var reader = new PlainReader(bytes, Fixed.Contains(type));
            text.Append(type.Name).Append(' ').Append(Convert.ToHexStringLower(bytes)).Append('\n');
            text.Append(reader.Read(type)).Append('\n');
            Assert.Equal(bytes.Length, reader.At);
        }

        Assert.Equal(Golden(text.ToString()), text.ToString());
    }

    [Fact]
    public async Task A_backup_is_a_line_a_record_without_log_and_the_image()
    {
        var snapshot = Enumerable.Range(1, 100).Select(seed => new RandomValues(seed).Draw<LedgerSnapshot>())
            .First(drawn => drawn.Tail.Count > 0);
        using var backup = new Backup(snapshot, new MemoryStream("image"u8.ToArray()));
        using var file = new MemoryStream();

        await backup.WriteTo(file);

        const int headerBytes = 5;
        var bytes = file.ToArray();
        var line = "raft backup 2\n"u8.Length;
        var start = line + sizeof(int);
        var end = start + BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(line));
        var record = Wire.LedgerSnapshot.Parser.ParseFrom(bytes[(start + headerBytes)..end]);
        Assert.Equal("raft backup 2\n", Encoding.ASCII.GetString(bytes, 0, line));
        Assert.Equal(snapshot.Snapshot.Index, record.Snapshot.Index);
        Assert.Empty(record.Tail);
        Assert.Equal("image", Encoding.ASCII.GetString(bytes, end, bytes.Length - end));
    }

    private static IEnumerable<(MessageDescriptor Type, byte[] Bytes)> Examples() =>
    [
        .. Commands.Select(KeyValueCodec.Encode)
            .Concat(Queries.Select(KeyValueCodec.Encode))
            .Concat(Answers.Select(KeyValueCodec.Encode))
            .Select(bytes => (KeyValueMessage.Descriptor, bytes.ToArray())),
        (Wire.KeyValueImage.Descriptor, ImageOfKeys()),
        (KeyValueHistoryImage.Descriptor, ImageOfHistory()),
        .. Typed(),
        .. ContainerFormatSpecs.Commands.Select(c => (ContainerMessage.Descriptor, c.ToBytes().ToArray())),
        (ContainerMessage.Descriptor, ContainerFrame.Done([1, 300], ["x"u8.ToArray()]).ToBytes().ToArray()),
        (ContainerMessage.Descriptor, ContainerFrame.Refused("k is a lock").ToBytes().ToArray()),
        (Wire.ContainerImage.Descriptor, ImageOfContainers()),
        (StateImage.Descriptor, ImageOfSessions()),
        (HostUsers.Descriptor, ImageOfUsers()),
    ];

    private static byte[] ImageOfKeys()
    {
        var machine = new KeyValueMachine();
        machine.Apply(new(1, 1), KeyValueCodec.Encode(new KeyValueCommand.Put("bob", default)));
        machine.Apply(new(300, 4), KeyValueCodec.Encode(Commands[0]));
        return BytesOf(machine.Capture());
    }

    private static byte[] ImageOfHistory()
    {
        var machine = new KeyValueMachine();
        KeyValueCommand[] commands =
        [
            new KeyValueCommand.Grant(7, 60_000),
            new KeyValueCommand.Put("ana", new byte[] { 1 }),
            new KeyValueCommand.Execute(Kept.Transaction.Of(
                new Kept.Operation.Put("ana"u8.ToArray(), new byte[] { 2 }) { Lease = 7 },
                new Kept.Operation.Put(new byte[] { 0xFF }, default) { TimeToLiveMs = 5000 })),
        ];
        for (var i = 0; i < commands.Length; i++)
            machine.Apply(new(300 + i, 4, 1000 + i), KeyValueCodec.Encode(commands[i]));
        return BytesOf(machine.Capture());
    }

    private static byte[] ImageOfContainers()
    {
        var machine = new ContainerMachine();
        for (var i = 0; i < ContainerFormatSpecs.Commands.Length; i++)
            machine.Apply(new CommandContext(i + 1, 1, i), ContainerFormatSpecs.Commands[i].ToBytes());
        return BytesOf(((IStateMachine)machine).Capture());
    }

    private static byte[] ImageOfSessions()
    {
        var applier = new Applier(new Echo());
        var open = new LogEntry { Index = 1, Term = 1, Kind = EntryKind.OpenSession, ClockMs = 5 };
        applier.Apply(open with { Payload = Sessions.OpeningPayload(TimeSpan.FromHours(1)) });
        var command = open with { Kind = EntryKind.Command, Session = 1, ClockMs = 6 };
        applier.Apply(command with { Index = 2, Sequence = 1, Payload = "done"u8.ToArray() });
        applier.Apply(command with { Index = 3, Sequence = 2 });
        applier.Apply(open with { Index = 4 });
        return BytesOf(applier.Capture());
    }

    private static byte[] ImageOfUsers()
    {
        var keys = new KeyValueMachine();
        var machine = new HostMachine(keys, new UserView(TimeProvider.System));
        machine.Apply(new CommandContext(1, 1, 5), UserJson.Encode(new UserCommand.SetQuota("a", 1000)));
        return BytesOf(machine.Capture())[..^BytesOf(keys.Capture()).Length];
    }

    private static IEnumerable<(MessageDescriptor Type, byte[] Bytes)> Typed()
    {
        using var system = ActorSystem.Create("plain");
        SystemDefaults.AddTo(system);
        var written = TypedBytes.For(typeof(string), system, null)
            .WriteAnswer(new Actors.Protocol.TimeoutNow(7), typeof(object), asJson: false);
        yield return (TypedValue.Descriptor, written.ToArray());
        yield return (TypedRefusal.Descriptor, TypedBytes.Refusal("no such type").ToArray());
    }

    private static byte[] BytesOf(IMachineImage image)
    {
        using var bytes = new MemoryStream();
        image.WriteTo(bytes);
        return bytes.ToArray();
    }

    private static string Golden(string now, [CallerFilePath] string source = "")
    {
        if (Environment.GetEnvironmentVariable("RAFT_GOLDEN") == "write")
            File.WriteAllText(Path.Combine(Path.GetDirectoryName(source)!, "plain.txt"), now);
        return File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Protocol", "plain.txt"));
    }

    /// <summary>Answers a command with its bytes, and fails for an empty one. It has no state.</summary>
    private sealed class Echo : IStateMachine, IMachineImage
    {
        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) =>
            command.IsEmpty ? throw new CommandFailedException("it is empty") : command;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => query;

        public IMachineImage Capture() => this;

        public void Restore(Stream image)
        {
        }

        public void WriteTo(Stream target)
        {
        }
    }
}
