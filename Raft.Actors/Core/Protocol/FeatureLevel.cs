namespace Raft.Actors.Protocol;

/// <summary>
/// What a node knows, or what a log or a command needs. A program and this library are released independently, so each
/// has its own number.
/// </summary>
/// <param name="Machine">The level of the state machine: see <see cref="Machines.IStateMachine.Level"/>.</param>
/// <param name="Library">The level of this library: one of the constants here, or 0.</param>
internal readonly record struct FeatureLevel(int Machine, int Library)
{
    /// <summary>The library's level from which a command can have the time of day and a seed for GUIDs.</summary>
    public const int Stamps = 1;

    /// <summary>
    /// The library's level from which a configuration can have a base of positions, and await voters.
    /// </summary>
    public const int Restarts = 1;

    /// <summary>The library's level from which any first leader carries out <see cref="PositionBase.Jump"/>.</summary>
    public const int Jumps = 2;

    /// <summary>
    /// The library's level from which the entries of a <c>RaftMachine</c> have their effects and unhandled failures.
    /// </summary>
    public const int Records = 2;

    /// <summary>The library's level from which a level of the state machine can activate a successor.</summary>
    public const int Successors = 2;

    /// <summary>
    /// The library's level of version 0.8.0, the oldest that can run beside this one. From it on, a result of tables
    /// says which rows it replaces, and tables can have migrations and widened types.
    /// </summary>
    public const int OldestLibrary = 3;

    /// <summary>The library's level of version 0.9.0. Its stored forms and rules apply from this level on.</summary>
    public const int SafeDefaults = 4;

    /// <summary>
    /// The state machine's level of every log with tables. No <c>RaftMachine</c> of any version reaches it, so none
    /// takes such a log for its own.
    /// </summary>
    public const int Tables = 7_000_001;

    /// <summary>The highest level of the library that this version knows.</summary>
    public const int KnownLibrary = SafeDefaults;

    /// <summary>
    /// In a log: the level of the successor that was activated last, or 0. <see cref="Machine"/> alone does not tell,
    /// because one release may use a number for a successor, and another for an added command.
    /// </summary>
    public int Class { get; init; }

    /// <summary>Whether neither number is below that of another level.</summary>
    public bool Covers(FeatureLevel needed) => Machine >= needed.Machine && Library >= needed.Library;

    /// <summary>The lowest level that covers both.</summary>
    public FeatureLevel And(FeatureLevel other) =>
        new(Math.Max(Machine, other.Machine), Math.Max(Library, other.Library))
        {
            Class = Math.Max(Class, other.Class),
        };

    /// <summary>The numbers that are above those of another level, and 0 in place of the others.</summary>
    public FeatureLevel Beyond(FeatureLevel other) =>
        new(Machine > other.Machine ? Machine : 0, Library > other.Library ? Library : 0);

    public override string ToString() =>
        Library == 0 ? $"{Machine}" : $"{Machine} for the state machine and {Library} for RaftAkka";
}
