namespace Raft.Actors.Client;

/// <summary>
/// The rights under which a server has allowed a client's request. The server has checked them against its own node,
/// which may be behind or empty. So each call to the group names their version, and the state that serves the call
/// refuses any other. They flow with the execution context, so that no way to the group can forget them.
/// </summary>
internal interface ICheckedRights
{
    private static readonly AsyncLocal<ICheckedRights?> Flowing = new();

    /// <summary>Those of the request that is being served; null for the node's own work.</summary>
    static ICheckedRights? Current
    {
        get => Flowing.Value;
        set => Flowing.Value = value;
    }

    /// <summary>Their version, or 0 if they do not depend on the state.</summary>
    long Version { get; }

    /// <summary>
    /// Checks the request again, now that the node has caught up. It throws if it is no longer allowed.
    /// </summary>
    void CheckAgain();

    /// <summary>The request has waited for the node, which may now have other rights than the checked ones.</summary>
    void CaughtUp()
    {
    }

    /// <summary>A command was sent under these rights. It may have changed them, and must get its answer.</summary>
    void Used()
    {
    }
}
