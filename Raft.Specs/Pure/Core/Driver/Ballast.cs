using Raft.Actors.Machines;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Core.Driver;

/// <summary>A state machine that only makes the image large.</summary>
internal sealed class Ballast : IUserMachine, IStateMachine, IMachineImage
{
    public const int Bytes = 300_000;

    public IStateMachine Create() => this;

    public ReadOnlyMemory<byte> Command(Random random) => default;

    public ReadOnlyMemory<byte> Query(Random random) => default;

    public void Answered(long index, ReadOnlyMemory<byte> query, ReadOnlyMemory<byte> answer)
    {
    }

    public string? Review(Exception? failure) => null;

    public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => default;

    public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

    public IMachineImage Capture() => this;

    public void WriteTo(Stream target) => target.Write(new byte[Bytes]);

    public void Restore(Stream image) => image.ReadExactly(new byte[Bytes]);
}
