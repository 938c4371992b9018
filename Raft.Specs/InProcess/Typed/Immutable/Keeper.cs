using System.Text.Json;
using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Typed.Immutable;

/// <summary>A machine that only keeps its initial state.</summary>
internal sealed class Keeper<T>(T state, JsonSerializerOptions? json = null) : RaftMachine<T>(state, json)
    where T : notnull;

/// <summary>Takes and restores the snapshots of a machine without a node.</summary>
internal static class Keeper
{
    public static MemoryStream ImageOf(IStateMachine machine)
    {
        var image = new MemoryStream();
        machine.Capture().WriteTo(image);
        image.Position = 0;
        return image;
    }

    public static T RoundTrip<T>(T value, JsonSerializerOptions? json = null)
        where T : class
    {
        IMemoryMachine machine = new Keeper<T>(value, json);
        machine.Restore(ImageOf(machine));
        Assert.NotSame(value, machine.State);
        return (T)machine.State;
    }

    /// <summary>The reason why a snapshot of a state must not replace the log.</summary>
    public static string Refusal<T>(T state)
        where T : notnull => Assert.Throws<UnrestorableStateException>(() => ImageOf(new Keeper<T>(state))).Message;
}
