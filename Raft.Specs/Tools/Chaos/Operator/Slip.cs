using static Raft.Specs.Tools.Chaos.Operator.Runbooks;

namespace Raft.Specs.Tools.Chaos.Operator;

/// <summary>The runbooks in which an operator slips.</summary>
internal enum SlipBook
{
    /// <summary>One node is restored.</summary>
    Restore,

    /// <summary>The cluster is recovered from one node.</summary>
    Recover,

    /// <summary>A member with a lost disk is added again.</summary>
    ReplaceDisk,

    /// <summary>All members get new addresses.</summary>
    MoveAll,

    /// <summary>One member restarts.</summary>
    RestartOne,

    /// <summary>All members restart together.</summary>
    RestartAll,
}

/// <summary>What an operator does with a step.</summary>
internal enum SlipKind
{
    /// <summary>Leaves it out.</summary>
    Skip,

    /// <summary>Does it twice.</summary>
    Repeat,

    /// <summary>Does all steps of its machine again when the cluster serves, while the other nodes run.</summary>
    RepeatLater,

    /// <summary>Ends the command halfway, and goes on.</summary>
    Interrupt,

    /// <summary>Does it on the machine of another member.</summary>
    OtherMachine,

    /// <summary>Gives the node the name of another member.</summary>
    OtherMembersName,

    /// <summary>Gives all members new names, as a renamed StatefulSet does.</summary>
    NewNames,

    /// <summary>Writes the name of the group in capitals.</summary>
    OtherSpelling,

    /// <summary>Names a folder on another volume.</summary>
    OtherFolder,

    /// <summary>Uses a copy of the backup that lacks its end.</summary>
    HalfAFile,

    /// <summary>Uses a backup of the store for an application.</summary>
    OtherKindOfFile,

    /// <summary>Has a clock that is years behind.</summary>
    ClockBehind,

    /// <summary>Has a clock that is decades ahead.</summary>
    ClockAhead,
}

/// <summary>One slip in one step of a runbook.</summary>
/// <param name="Book">The runbook.</param>
/// <param name="Step">The name of the step.</param>
/// <param name="Kind">What the operator does with it.</param>
/// <param name="Cause">
/// The pattern of a message that names the cause; null if the slip must do no harm. <c>NAME</c> stands for the name of
/// the step's node, and <c>OTHER</c> for that of the other member.
/// </param>
internal sealed record Slip(SlipBook Book, string Step, SlipKind Kind, string? Cause)
{
    private const string OtherHistory = "another history", InUse = "in use", LostDisk = "lost its disk",
        NotEmpty = "not empty", NeverRan = "never ran with this data folder";

    /// <summary>The sample. The simulated operator tries every kind in every step.</summary>
    public static readonly IReadOnlyList<Slip> All =
    [
        new(SlipBook.Restore, Aside, SlipKind.Skip, NotEmpty),
        new(SlipBook.Restore, OthersAside, SlipKind.Skip, OtherHistory),
        new(SlipBook.Restore, Command, SlipKind.Repeat, NotEmpty),
        new(SlipBook.Restore, Command, SlipKind.RepeatLater, $"{OtherHistory}|another disk"),
        new(SlipBook.Restore, Command, SlipKind.Interrupt, "unfinished restore"),
        new(SlipBook.Restore, Command, SlipKind.OtherMachine, null),
        new(SlipBook.Restore, Command, SlipKind.OtherMembersName, "(data|journal) of the node OTHER"),
        new(SlipBook.Restore, Command, SlipKind.OtherSpelling, "the group notes") { Uses = [ClusterUse.Machine] },
        new(SlipBook.Restore, Command, SlipKind.OtherFolder, "volume-[0-9]-other") { IsOnlyPrinted = true },
        new(SlipBook.Restore, Command, SlipKind.HalfAFile, "half.raft"),
        new(SlipBook.Restore, Command, SlipKind.OtherKindOfFile, "backup of (a key-value|the) store")
        {
            Uses = [ClusterUse.Machine, ClusterUse.Journal],
        },
        new(SlipBook.Restore, Command, SlipKind.ClockBehind, "the clock says"),
        new(SlipBook.Restore, Command, SlipKind.ClockAhead, "the clock says"),
        new(SlipBook.Recover, Stop, SlipKind.Skip, InUse),
        new(SlipBook.Recover, OthersAside, SlipKind.Skip, OtherHistory),
        new(SlipBook.Recover, Command, SlipKind.Skip, "raft recover"),
        new(SlipBook.Recover, Command, SlipKind.Repeat, null),
        new(SlipBook.Recover, Command, SlipKind.OtherMachine, NeverRan),
        new(SlipBook.Recover, Command, SlipKind.OtherMembersName, $"{NeverRan}|NAME"),
        new(SlipBook.ReplaceDisk, Start, SlipKind.Skip, "does not respond|cannot reach"),
        new(SlipBook.ReplaceDisk, Command, SlipKind.Skip, LostDisk),
        new(SlipBook.ReplaceDisk, Command, SlipKind.Repeat, null),
        new(SlipBook.ReplaceDisk, Command, SlipKind.NewNames, "the address of NAME"),
        new(SlipBook.MoveAll, Stop, SlipKind.Skip, InUse),
        new(SlipBook.MoveAll, Command, SlipKind.Repeat, null),
        new(SlipBook.RestartOne, Start, SlipKind.Repeat, InUse),
        new(SlipBook.RestartOne, Start, SlipKind.OtherFolder, LostDisk),
        new(SlipBook.RestartAll, Start, SlipKind.NewNames, "(data|journal) of the node node-[0-9]"),
        new(SlipBook.RestartAll, Start, SlipKind.OtherSpelling, "of the group (kv|notes)")
        {
            Uses = [ClusterUse.Store, ClusterUse.Machine],
        },
    ];

    /// <summary>The uses in which it can happen.</summary>
    public ClusterUse[] Uses { get; init; } = Enum.GetValues<ClusterUse>();

    /// <summary>Whether no node can notice it. Then the command must print what shows it to the operator.</summary>
    public bool IsOnlyPrinted { get; init; }

    public bool NeedsFakeTime => Kind is SlipKind.ClockBehind or SlipKind.ClockAhead;

    public string Name => $"{Book}, {Step}: {Kind}";

    /// <summary>The name of a slip in the sample.</summary>
    public static string Of(SlipBook book, string step, SlipKind kind) =>
        All.Single(one => (one.Book, one.Step, one.Kind) == (book, step, kind)).Name;
}
