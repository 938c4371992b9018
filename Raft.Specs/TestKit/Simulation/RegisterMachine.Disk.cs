using Raft.Actors.Machines;

namespace Raft.Testing.Simulation;

/// <summary>The registers on the disk of a node, with their position. They remain after a crash.</summary>
internal sealed class RegisterDisk
{
    /// <summary>The position of the last commit, or 0.</summary>
    public long Position { get; private set; }

    /// <summary>The registers at this position.</summary>
    public Register[] Registers { get; private set; } = new Register[RegisterMachine.Keys];

    /// <summary>The number of next commits that fail.</summary>
    public int FailingCommits { get; set; }

    /// <summary>Replaces everything, atomically.</summary>
    public void Write(long position, Register[] registers) => (Position, Registers) = (position, registers);
}

/// <summary>
/// If more registers are in use than the memory has room for, they rest on the disk, as the state of a large store.
/// </summary>
internal sealed partial class RegisterMachine : IDurableStateMachine
{
    private RegisterDisk? Disk => disk;

    private long _room = long.MaxValue;
    private Register[]? _committed;             // the registers on the disk; null if they are in memory
    private Changes? _pending;

    public long Open(string folder, long memoryBytes)
    {
        _room = disk is null ? long.MaxValue : memoryBytes;
        return disk?.Position ?? 0;
    }

    public IStateChanges? CaptureChanges(long index)
    {
        if (_pending is not null)
            throw new CheckFailed("changes were captured before the last ones were committed or discarded");
        if (FitsMemory)
        {
            _committed = null;
            return null;
        }

        return _pending = new Changes(this, index, _committed, [.. _registers]);
    }

    public IMachineView OpenView() => new View(disk!.Registers);

    public void Resume(Stream changes, long index)
    {
        using var reader = new BinaryReader(changes, System.Text.Encoding.UTF8, leaveOpen: true);
        var registers = reader.ReadBoolean() ? new Register[Keys] : [.. disk!.Registers];
        for (var left = reader.ReadInt32(); left > 0; left--)
            registers[reader.ReadInt32()] = new Register(reader.ReadInt64(), reader.ReadInt64());
        Rest(index, registers);
        disk!.Write(index, registers);          // also if they fit into the memory now: a view reads the disk
    }

    public void Dispose()
    {
    }

    private bool FitsMemory => _registers.Count(register => register.Version > 0) <= _room;

    private void Rest(long index, Register[] registers)
    {
        if (_pending is not null)
            throw new CheckFailed("an image was restored before the last changes were committed or discarded");
        _registers = [.. registers];
        _committed = null;
        if (FitsMemory)
            return;
        _committed = registers;
        disk!.Write(index, registers);
    }

    private static void Write(Stream target, IEnumerable<Register> registers)
    {
        using var writer = new BinaryWriter(target, System.Text.Encoding.UTF8, leaveOpen: true);
        foreach (var register in registers)
        {
            writer.Write(register.Value);
            writer.Write(register.Version);
        }
    }

    private sealed class View(Register[] registers) : IMachineView
    {
        public void WriteTo(Stream target) => Write(target, registers);

        public void Dispose()
        {
        }
    }

    private sealed class Changes(RegisterMachine machine, long index, Register[]? before, Register[] after)
        : IStateChanges
    {
        private readonly RegisterDisk _disk = machine.Disk!;

        public long Since { get; } = before is null ? 0 : machine.Disk!.Position;

        private int[] Changed => [.. Enumerable.Range(0, Keys).Where(key => after[key] != (before?[key] ?? default))];

        public void WriteTo(Stream target)
        {
            using var writer = new BinaryWriter(target, System.Text.Encoding.UTF8, leaveOpen: true);
            writer.Write(before is null);
            writer.Write(Changed.Length);
            foreach (var key in Changed)
            {
                writer.Write(key);
                writer.Write(after[key].Value);
                writer.Write(after[key].Version);
            }
        }

        public void Commit()
        {
            if (_disk.FailingCommits-- > 0)
                throw new IOException("the disk is full");
            if (before is not null && _disk.Position != Since)
                throw new CheckFailed($"changes since {Since} cannot follow the state at {_disk.Position}");
            var registers = before is null ? new Register[Keys] : [.. _disk.Registers];
            foreach (var key in Changed)
                registers[key] = after[key];
            _disk.Write(index, registers);
            (machine._committed, machine._pending) = (registers, null);
        }

        public void Discard() => machine._pending = null;
    }
}
