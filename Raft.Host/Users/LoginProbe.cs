namespace Raft.Host.Users;

/// <summary>
/// A node without data cannot know whether clients must log in, so it shows them nothing of its own. In a cluster
/// without logins that would only hinder the operator. So it asks its leader for as long as it lacks the data.
/// </summary>
internal static class LoginProbe
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250),
        RequestTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Runs until the node has all users, or stops.</summary>
    /// <param name="users">Gets the answers.</param>
    /// <param name="lacksData">Whether the node has joined a cluster whose data it lacks.</param>
    /// <param name="isOpen">Asks the leader.</param>
    /// <param name="stop">Ends it.</param>
    public static async Task Run(
        UserView users, Func<bool> lacksData, Func<TimeSpan, CancellationToken, Task<bool>> isOpen,
        CancellationToken stop)
    {
        try
        {
            for (; !users.IsComplete; await Task.Delay(Interval, stop))
                users.IsOpenAtLeader = lacksData() && await isOpen(RequestTimeout, stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The node stops.
        }
    }
}
