using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Options;
using HttpJson = Microsoft.AspNetCore.Http.Json.JsonOptions;
using MvcJson = Microsoft.AspNetCore.Mvc.JsonOptions;

namespace Raft.AspNetCore;

/// <summary>
/// Makes a request fail whose message would lose its fields. It does not call <c>AddRaftTypes</c> itself, which would
/// show the public fields of all the application's types in its responses. The library registers it by its name.
/// </summary>
internal sealed class JsonGuard : IPostConfigureOptions<HttpJson>, IPostConfigureOptions<MvcJson>
{
    public void PostConfigure(string? name, HttpJson options) => Guard(options.SerializerOptions);

    public void PostConfigure(string? name, MvcJson options) => Guard(options.JsonSerializerOptions);

    private static void Guard(JsonSerializerOptions options)
    {
        if (options is { IncludeFields: false, IsReadOnly: false, TypeInfoResolver: not null })
            options.TypeInfoResolver = JsonTypeInfoResolver.Combine([.. options.TypeInfoResolverChain])
                .WithAddedModifier(LossChecks.RefuseIgnoredFields);
    }
}
