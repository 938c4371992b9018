using System.Reflection;
using Raft.Actors.Machines;
using Raft.Actors.Replicated;

namespace Raft.Specs.Pure.Stores.Replicated;

/// <summary>The bytes of containers in logs and snapshots. Each later version must read them.</summary>
public sealed class ContainerFormatSpecs
{
    private static readonly ReadOnlyMemory<byte> A = "1"u8.ToArray();
    private static readonly ReadOnlyMemory<byte> B = "2"u8.ToArray();

    /// <summary>One command of each type. Applied in this order, all have an effect.</summary>
    internal static readonly ContainerCommand[] Commands =
    [
        new ContainerCommand.SetValue("v", A),
        new ContainerCommand.SetValueIf("v", B, 1),
        new ContainerCommand.SetValue("w", B),
        new ContainerCommand.DeleteValue("w"),
        new ContainerCommand.SetKeys("d", [A, B, B, A]),
        new ContainerCommand.RemoveKey("d", B),
        new ContainerCommand.Append("l", [A, B, A]),
        new ContainerCommand.Replace("l", new ListPlace(1, IsFromEnd: true), B),
        new ContainerCommand.RemoveAt("l", new ListPlace(0, IsFromEnd: false)),
        new ContainerCommand.Append("m", [A]),
        new ContainerCommand.Clear("m"),
        new ContainerCommand.Acquire("k", "ana", 1000),
        new ContainerCommand.AcquireOrWait("k", "bob", 1000, 2000),
        new ContainerCommand.AcquireOrWait("k", "eve", 1000, 2000),
        new ContainerCommand.Renew("k", "ana", 3000, 12),
        new ContainerCommand.RenewAll([new ContainerCommand.Renew("k", "ana", 4000, 12).ToBytes()]),
        new ContainerCommand.ReleaseOrLeave("k", "bob"),
        new ContainerCommand.Acquire("j", "ana", 1000),
        new ContainerCommand.Release("j", "ana", 18),
        new ContainerCommand.AddToValue("v", -7),
        new ContainerCommand.AddKey("d", B, A),
        new ContainerCommand.SetValue("t", A, 5000),
        new ContainerCommand.SetKeys("e", [A, B], 5000),
        new ContainerCommand.AddKey("e", B, A),
        new ContainerCommand.AddKey("f", B, A, 300),
        new ContainerCommand.Tick("t"),
    ];

    // Each command, and the machine's answer to it, one after the other.
    private const string Written = """
        0101017600010131 01800002010100
        010201760101010132 01800002010200
        0101017700010132 01800002010300
        010301770000 018000010100
        010A016400040131013201320131 01800002010500
        010B016400010132 018000020106010131
        0114016C0003013101320131 01800002010700
        0115016C020101010132 01800002010800
        0116016C02000000 018000020109010131
        0114016D00010131 01800002010A00
        010C016D0000 018000010100
        011E016B01E8070103616E61 01800002010C00
        0122016B02E807D00F0103626F62 018003616E6103000CE70700
        0122016B02E807D00F0103657665 018003616E6103000CE60700
        011F016B02B8170C0103616E61 01800002010C00
        0121012A00010D011F016B02A01F0C0103616E61 018000010100
        0123016B000103626F62 018000010000
        011E016A01E8070103616E61 01800002011200
        0120016A01120103616E61 018000010100
        010401760001022D37 01800002011401022D35
        010D0164000201320131 01800002011500
        01050174018827010131 01800002011600
        010E01650188270201310132 01800002011700
        010D0165000201320131 01800002011800
        010F016601AC020201320131 01800002011900
        012801740000 01800002011900
        """;

    // The snapshot after them.
    private const string Image = """
        0119000000000000000700000001641500000000000000020300000000000000020000000000000000000000050000000000
        0000010000003101000000320200000000000000150000000000000001000000320100000031016518000000000000000702
        000000000000000200000000000000000000001700000000000000010000003101000000329E130000000000000100000000
        000000180000000000000001000000320100000031FFFFFFFFFFFFFF7F016619000000000000000701000000000000000100
        000000000000000000001900000000000000010000003201000000314401000000000000016B10000000000000000503616E
        610C00000000000000AF0F0000000000000100000003657665DD07000000000000016C090000000000000003020000000100
        0000320100000032017416000000000000000601000000319D130000000000000176140000000000000001020000002D35
        """;

    [Fact]
    public void Every_command_has_a_frame_and_is_read_from_it()
    {
        foreach (var command in Commands)
        {
            var read = ContainerCommand.Of(ContainerFrame.Read(command.ToBytes(), out _)!);

            Assert.IsType(command.GetType(), read);
            Assert.Equal(command.ToBytes(), read!.ToBytes());
        }

        Assert.Equal(
            typeof(ContainerCommand).GetNestedTypes(BindingFlags.NonPublic).Where(t => !t.IsAbstract).ToHashSet(),
            Commands.Select(command => command.GetType()).ToHashSet());
    }

    [Fact]
    public void The_bytes_of_commands_answers_and_snapshots_never_change()
    {
        var machine = new ContainerMachine();
        var lines = Commands.Select((command, i) =>
        {
            var bytes = command.ToBytes();
            return $"{Hex(bytes)} {Hex(machine.Apply(new CommandContext(i + 1, 1, i), bytes))}";
        });

        Assert.Equal(Written.Split('\n'), lines);

        Assert.Equal(Image.ReplaceLineEndings(""), ImageOf(machine));
        var restored = new ContainerMachine();
        restored.Restore(new MemoryStream(Convert.FromHexString(Image.ReplaceLineEndings(""))));
        Assert.Equal(ImageOf(machine), ImageOf(restored));
    }

    [Fact]
    public void A_frame_of_a_later_format_or_with_more_bytes_is_not_read()
    {
        var bytes = Commands[0].ToBytes().ToArray();

        Assert.Null(ContainerFrame.Read((byte[])[2, .. bytes[1..]], out var later));
        Assert.Null(ContainerFrame.Read((byte[])[.. bytes, 0], out var longer));

        Assert.Equal("the format version is 2, but this node reads version 1", later);
        Assert.Equal("the bytes are damaged", longer);
    }

    private static string ImageOf(ContainerMachine machine)
    {
        using var image = new MemoryStream();
        machine.Capture().WriteTo(image);
        return Convert.ToHexString(image.ToArray());
    }

    private static string Hex(ReadOnlyMemory<byte> bytes) => Convert.ToHexString(bytes.Span);
}
