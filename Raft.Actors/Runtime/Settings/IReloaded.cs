namespace Raft.Actors.Configuration;

/// <summary>A value that follows files which may change while the node runs.</summary>
/// <typeparam name="T">The type of the value.</typeparam>
internal interface IReloaded<out T>
{
    /// <summary>Gets null if a new value is used, or the reason why changed files are not used.</summary>
    Action<string?> Changed { set; }

    /// <summary>Which file is not used as it is now, and why, as of the last <see cref="Current"/>; or null.</summary>
    string? Problem { get; }

    /// <summary>The current value. It can be a second old, and is the same object until a file changes.</summary>
    T Current();
}
