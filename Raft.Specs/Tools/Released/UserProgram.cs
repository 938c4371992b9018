using System.Runtime.Loader;

namespace Raft.Specs.Tools.Released;

/// <summary>A process that runs <c>Shop.Program</c> of a compiled assembly with the present library.</summary>
internal static class UserProgram
{
    /// <summary>The verb that starts it.</summary>
    public const string Verb = "user-program";

    /// <summary>Runs the program.</summary>
    /// <param name="arguments">The assembly, and the arguments of the program.</param>
    public static int Run(string[] arguments)
    {
        var main = AssemblyLoadContext.Default.LoadFromAssemblyPath(arguments[0])
            .GetType("Shop.Program", throwOnError: true)!.GetMethod("Main")!;
        ((Task)main.Invoke(null, [arguments[1..]])!).GetAwaiter().GetResult();
        return 0;
    }
}
