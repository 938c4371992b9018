using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Fixtures;

/// <summary>A state whose size is the last command. A query returns that size.</summary>
/// <param name="applies">Called in each command, or null.</param>
/// <param name="queries">Called in each query, or null.</param>
internal sealed class Ballast(Action? applies = null, Action? queries = null) : IStateMachine
{
    private byte[] _state = [];

    public static IStateMachine Create() => new Ballast();

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command)
    {
        applies?.Invoke();
        _state = new byte[BitConverter.ToInt32(command.Span)];
        return default;
    }

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => BitConverter.GetBytes(_state.Length);

    public Func<ReadOnlyMemory<byte>> QueryInBackground(ReadOnlyMemory<byte> query)
    {
        var size = Query(query);
        return () =>
        {
            queries?.Invoke();
            return size;
        };
    }

    public IMachineImage Capture() => new Image(_state);

    public void Restore(Stream image)
    {
        using var all = new MemoryStream();
        image.CopyTo(all);
        _state = all.ToArray();
    }

    private sealed class Image(byte[] state) : IMachineImage
    {
        public void WriteTo(Stream target) => target.Write(state);
    }
}
