using Raft.Actors.Configuration;
using Raft.Actors.Node;

internal static class Startup
{
    /// <summary>
    /// Runs the service. If a node refuses to start, the last lines of the output say why, and the exit code is 1. The
    /// host has logged the whole exception by then.
    /// </summary>
    public static void RunOrExplain(this WebApplication app)
    {
        var isOnLaptop = app.Environment.IsDevelopment() || app.Environment.IsEnvironment("Laptop");
        try
        {
            app.Run();
        }
        catch (Exception failure) when (failure is RaftConfigException or RaftNodeFailedException)
        {
            Console.Error.WriteLine($"The service cannot start: {failure.Message}");
            if (isOnLaptop && failure is RaftNodeFailedException)
                Console.Error.WriteLine("If you do not need the data of earlier runs, delete the folder data.");
            Environment.ExitCode = 1;
        }
    }
}
