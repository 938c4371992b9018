namespace Raft.Actors.Machines;

/// <summary>Why a job of the application takes no step now. The numbers are stored.</summary>
internal enum JobHalt : byte
{
    None = 0,

    /// <summary>It needs something that comes by itself, or that is a problem of its own.</summary>
    Waits = 1,

    /// <summary>The leader's release cannot run it.</summary>
    NeedsRelease = 2,

    Failed = 3,
}

/// <summary>What a <see cref="TableJob"/> has if a command has started it.</summary>
/// <param name="Id">See <see cref="RaftJob.Id"/>.</param>
/// <param name="Name">The stored name of its type, or <see cref="Removal"/>.</param>
/// <param name="Command">The name of that command, which its steps have in the log.</param>
/// <param name="Halt">Why it takes no step.</param>
internal sealed record JobOrder(long Id, string Name, string Command, JobHalt Halt = JobHalt.None)
{
    public const string Removal = "removal";

    public static JobOrder Read(ref CompactReader from) =>
        new(from.Number(), from.Text(), from.Text(), (JobHalt)from.UpTo((byte)JobHalt.Failed));

    public CompactWriter WriteTo(CompactWriter to) => to.Number(Id).Text(Name).Text(Command).Byte((byte)Halt);
}
