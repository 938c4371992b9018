using System.Reflection;
using System.Runtime.Loader;
using Raft.Actors.Machines;

namespace Raft.Specs.Released;

/// <summary>The state machine of the program of a release, in this process.</summary>
internal sealed class ReleasedMachine
{
    private readonly object _machine;
    private readonly MethodInfo _apply;

    /// <param name="program">The result of <see cref="Load"/>.</param>
    public ReleasedMachine(Assembly program)
    {
        var library = AssemblyLoadContext.GetLoadContext(program)!.LoadFromAssemblyName(new("Raft.Actors"));
        var keys = Activator.CreateInstance(library.GetType(typeof(KeyValueMachine).FullName!, true)!, [null]);
        var host = program.GetTypes().Single(type => type.Name == "HostMachine");
        var view = host.GetConstructors()[0].GetParameters()[1].ParameterType.GetConstructors()[0];
        _machine = Activator.CreateInstance(
            host, keys, view.Invoke([TimeProvider.System, .. new object?[view.GetParameters().Length - 1]]))!;
        _apply = _machine.GetType().GetMethod("Apply")!;
    }

    /// <summary>Loads a Raft.Host.dll with its own library.</summary>
    public static Assembly Load(string program)
    {
        var context = new AssemblyLoadContext(program);
        // Otherwise these would come from the specs' own build.
        foreach (var name in (string[])["Raft.Actors.dll", "Raft.AspNetCore.dll"])
            context.LoadFromAssemblyPath(Path.Combine(Path.GetDirectoryName(program)!, name));

        context.Resolving += (_, name) =>
            Path.Combine(Path.GetDirectoryName(program)!, $"{name.Name}.dll") is var file && File.Exists(file)
                ? context.LoadFromAssemblyPath(file)
                : null;
        return context.LoadFromAssemblyPath(program);
    }

    public ReadOnlyMemory<byte> Apply(CommandContext at, ReadOnlyMemory<byte> command)
    {
        var context = Activator.CreateInstance(_apply.GetParameters()[0].ParameterType, at.Index, at.Term, at.ClockMs)!;
        context.GetType().GetProperty("Level")!.SetValue(context, at.Level);
        return (ReadOnlyMemory<byte>)_apply.Invoke(_machine, [context, command])!;
    }

    public byte[] Image()
    {
        using var bytes = new MemoryStream();
        var image = _machine.GetType().GetMethod("Capture")!.Invoke(_machine, [])!;
        image.GetType().GetMethod("WriteTo")!.Invoke(image, [bytes]);
        return bytes.ToArray();
    }
}
