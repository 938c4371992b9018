namespace Raft.Specs.InProcess.Host.Fixtures;

/// <summary>While it exists, each new <see cref="LocalStore"/> of the running spec has its items on the disk.</summary>
internal sealed class StoreOnDisk : IDisposable
{
    private static readonly AsyncLocal<StoreOnDisk?> Running = new();

    private readonly TempFolder _folder = TempFolder.Create("store");
    private readonly List<IDisposable> _machines = [];

    public StoreOnDisk() => Running.Value = this;

    public static StoreOnDisk? Current => Running.Value;

    /// <summary>Gives a machine a folder, and one byte of memory.</summary>
    public void Open(Raft.Actors.Machines.KeyValueMachine machine)
    {
        _machines.Add(machine);
        machine.Open(Path.Combine(_folder, $"{_machines.Count}"), memoryBytes: 1);
    }

    public void Dispose()
    {
        _machines.ForEach(machine => machine.Dispose());
        _folder.Dispose();
    }
}
