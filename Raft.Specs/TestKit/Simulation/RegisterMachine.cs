using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Testing.Simulation;

/// <summary>A command of the simulation's clients.</summary>
/// <param name="Attempt">A new number each time that the command is sent.</param>
/// <param name="Operation">The same number each time that the command is sent.</param>
/// <param name="Key">The register to set.</param>
/// <param name="Value">The new value.</param>
internal readonly record struct RegisterCommand(long Attempt, long Operation, int Key, long Value)
{
    public const int Length = 28;

    /// <summary>The command, followed by one for the state machine under test.</summary>
    public byte[] ToBytes(ReadOnlySpan<byte> user = default)
    {
        var bytes = new byte[Length + user.Length];
        user.CopyTo(bytes.AsSpan(Length));
        BinaryPrimitives.WriteInt64LittleEndian(bytes, Attempt);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(8), Operation);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(16), Key);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(20), Value);
        return bytes;
    }

    public static RegisterCommand? Read(ReadOnlySpan<byte> bytes) => bytes.Length < Length
        ? null
        : new RegisterCommand(
            BinaryPrimitives.ReadInt64LittleEndian(bytes),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]),
            BinaryPrimitives.ReadInt32LittleEndian(bytes[16..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[20..]));
}

/// <summary>
/// The value of a register, and the number of its writes. So a command that is applied twice is noticed.
/// </summary>
internal readonly record struct Register(long Value, long Version);

/// <summary>What a faulty release of the <see cref="RegisterMachine"/> throws on.</summary>
/// <param name="FailsOnSnapshots">Whether it can restore no snapshot.</param>
/// <param name="FailsOn">Whether it cannot apply the command with this <see cref="RegisterCommand.Operation"/>.</param>
internal sealed record MachineDefect(bool FailsOnSnapshots, Func<long, bool> FailsOn)
{
    public const string Message = "this release is faulty";
}

/// <summary>A few registers. They are so small that <see cref="Agreement"/> can store all their states.</summary>
/// <param name="user">The state machine under test, or null. It executes the second part of each command.</param>
/// <param name="level">
/// The feature level of this version: 0 for the previous version, or null if there is only one version.
/// </param>
/// <param name="disk">Where the state rests, or null if it is in memory.</param>
internal sealed partial class RegisterMachine(IStateMachine? user = null, int? level = null, RegisterDisk? disk = null)
    : IStateMachine, IHashedState
{
    /// <summary>The feature level of the present version.</summary>
    public const int NewLevel = 2;

    private const int AnswerLength = 16;

    public const int Keys = 26;

    /// <summary>A register that does not exist. The state machine refuses the command.</summary>
    public const int NoKey = -1;

    /// <summary>A register that makes the state machine throw, as a bug would.</summary>
    public const int ThrowingKey = -2;

    private Register[] _registers = new Register[Keys];

    /// <summary>The index of the last executed command.</summary>
    public long LastExecuted { get; private set; }

    /// <summary>Null for a sound release.</summary>
    public MachineDefect? Defect { get; set; }

    public Register this[int key] => _registers[key];

    public ulong StateHash => FieldHash.Empty.And(MemoryMarshal.AsBytes(_registers.AsSpan()))
        .And((user as IHashedState)?.StateHash ?? 0).Value;

    MachineAbilities IStateMachine.Abilities => new()
    {
        Hashed = this,
        Rehearsal = user?.Abilities.Rehearsal is { } own ? new UserRehearsal(own) : Stamps,
        HasRights = version => version == Rights,
        ProtectsLater = command => RegisterCommand.Read(command.Span)?.Key == 0,
    };

    /// <summary>Null unless this is the newer of two versions, and has only the registers.</summary>
    public RegisterStamps? Stamps { get; } = user is null && level > 0 ? new RegisterStamps() : null;

    /// <summary>The first register stands for the rights of clients, and each write to it changes them.</summary>
    public long Rights => _registers[0].Version + 1;

    public int Level => level ?? NewLevel;

    /// <summary>The registers count as much as some dozens of entries, so that an archive is worth its files.</summary>
    public long StateBytes => user?.StateBytes ?? 4000;

    /// <summary>The previous version does not know some of the commands.</summary>
    public int LevelOf(ReadOnlyMemory<byte> command) => level is null ? 0
        : (RegisterCommand.Read(command.Span)?.Operation % 6) switch { 4 => 1, 5 => NewLevel, _ => 0 };

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        if (LevelOf(command) is var needed && (needed > Level || needed > context.Level))
            throw new CheckFailed(
                $"command {context.Index} needs level {needed}, but the node has {Level} and the log {context.Level}");
        var read = RegisterCommand.Read(command.Span);
        if (read?.Key == NoKey)
            throw new CommandFailedException("there is no such register");
        if (read?.Key == ThrowingKey)
            throw new InvalidOperationException("the machine is broken");
        if (read is { Operation: var number } && Defect?.FailsOn(number) == true)
            throw new InvalidOperationException(MachineDefect.Message);
        LastExecuted = context.Index;
        if (read is not { } set)
            return command;
        ref var register = ref _registers[set.Key];
        register = new Register(set.Value, register.Version + 1);
        return Join(BitConverter.GetBytes(register.Version), user?.Apply(context, command[RegisterCommand.Length..]));
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query)
    {
        var register = _registers[query.Span[0]];
        var answer = new byte[AnswerLength];
        BinaryPrimitives.WriteInt64LittleEndian(answer, register.Value);
        BinaryPrimitives.WriteInt64LittleEndian(answer.AsSpan(8), register.Version);
        return Join(answer, query.Length > 1 ? user?.Query(query[1..]) : null);
    }

    /// <summary>The part of an answer that comes from the state machine under test.</summary>
    public static ReadOnlyMemory<byte> UserAnswer(ReadOnlyMemory<byte> answer) => answer[AnswerLength..];

    public static Register ReadAnswer(ReadOnlySpan<byte> answer) =>
        new(BinaryPrimitives.ReadInt64LittleEndian(answer), BinaryPrimitives.ReadInt64LittleEndian(answer[8..]));

    public IMachineImage Capture() => new Image([.. _registers], user?.Capture());

    public void Restore(Stream image) => Restore(image, 0);

    public void Restore(Stream image, long index)
    {
        if (Defect is { FailsOnSnapshots: true })
            throw new InvalidOperationException(MachineDefect.Message);
        using var reader = new BinaryReader(image, System.Text.Encoding.UTF8, leaveOpen: true);
        var registers = new Register[Keys];
        for (var key = 0; key < Keys; key++)
            registers[key] = new Register(reader.ReadInt64(), reader.ReadInt64());
        Rest(index, registers);
        user?.Restore(image, index);
    }

    private static ReadOnlyMemory<byte> Join(byte[] answer, ReadOnlyMemory<byte>? user) =>
        user is null ? answer : (byte[])[.. answer, .. user.Value.Span];

    private sealed class Image(Register[] registers, IMachineImage? user) : IMachineImage
    {
        public void WriteTo(Stream target)
        {
            Write(target, registers);
            user?.WriteTo(target);
        }
    }
}
